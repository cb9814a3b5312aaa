package dev.assent.protocol.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JoinKeyTest {
    @Test
    void hashMatchesTheReferenceVectorOfSipHashForSixteenBytes() {
        long first = 0x0706050403020100L;
        long second = 0x0f0e0d0c0b0a0908L;

        assertThat(new JoinKey(first, second).hash(first, second)).isEqualTo(0x3f2acc7f57c29bdbL);
    }
}
