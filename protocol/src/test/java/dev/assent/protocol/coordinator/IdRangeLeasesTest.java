package dev.assent.protocol.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.InstanceId;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.rpc.IdRange;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Compares the leases with a naive model: a map from sequence number to status. */
class IdRangeLeasesTest {
    private static final long TERM = 3;
    private static final long LEASE_NANOS = 1_000;

    private enum Fate {
        UNOPENED,
        OVER
    }

    private record Block(InstanceId owner, long endNanos) {}

    @Test
    void everyXidIsOpenedAtMostOnceAndNeverAfterItsLease() {
        for (long seed = 0; seed < 100; seed++) {
            SeededRandom draw = new SeededRandom(seed);
            IdRangeLeases leases = new IdRangeLeases(TERM, LEASE_NANOS);
            Map<Long, Fate> model = new LinkedHashMap<>();
            Map<Long, Block> blocks = new LinkedHashMap<>();
            TreeSet<Long> own = new TreeSet<>();
            long nowNanos = 0;
            for (int step = 0; step < 400; step++) {
                InstanceId owner = draw.percent(50) ? Names.P1 : Names.Q1;
                long seq = draw.below(6 * IdRange.SIZE);
                switch (draw.below(8)) {
                    case 0 -> {
                        IdRange block = leases.lease(owner, Caller.ANONYMOUS, nowNanos);
                        assertThat(blocks).doesNotContainKey(block.number());
                        blocks.put(block.number(), new Block(owner, nowNanos + LEASE_NANOS));
                        for (long n = block.firstSeq(); n < block.firstSeq() + IdRange.SIZE; n++) {
                            assertThat(model.put(n, Fate.UNOPENED))
                                    .as("leased twice")
                                    .isNull();
                        }
                    }
                    case 1 -> {
                        IdRange block = new IdRange(TERM, seq / IdRange.SIZE);
                        leases.returned(owner, block);
                        end(model, blocks, own, block.number(), owner);
                    }
                    case 2 -> {
                        leases.ended(owner);
                        blocks.keySet().forEach(number -> end(model, blocks, own, number, owner));
                    }
                    case 3 -> {
                        nowNanos += draw.below(300);
                        leases.expire(nowNanos);
                        for (Map.Entry<Long, Block> block : blocks.entrySet()) {
                            if (nowNanos >= block.getValue().endNanos()) {
                                end(
                                        model,
                                        blocks,
                                        own,
                                        block.getKey(),
                                        block.getValue().owner());
                            }
                        }
                    }
                    case 4 -> {
                        long opened = leases.openOwn();
                        long block = opened / IdRange.SIZE;
                        if (own.add(block)) {
                            assertThat(blocks).doesNotContainKey(block);
                            for (long n = block * IdRange.SIZE; n < (block + 1) * IdRange.SIZE; n++) {
                                assertThat(model.put(n, Fate.UNOPENED)).isNull();
                            }
                        }
                        assertThat(model.put(opened, Fate.OVER)).isEqualTo(Fate.UNOPENED);
                    }
                    default -> {
                        boolean wasUnopened = model.get(seq) == Fate.UNOPENED;
                        assertThat(leases.isLeased(seq)).isEqualTo(model.containsKey(seq));
                        assertThat(leases.isUnopened(seq)).isEqualTo(wasUnopened);
                        if (draw.percent(70)) {
                            assertThat(leases.open(seq)).isEqualTo(wasUnopened);
                            model.computeIfPresent(seq, (n, fate) -> Fate.OVER);
                        }
                    }
                }
            }
        }
    }

    private static void end(
            Map<Long, Fate> model, Map<Long, Block> blocks, TreeSet<Long> own, long number, InstanceId owner) {
        Block block = blocks.get(number);
        if (block != null && block.owner().equals(owner) && !own.contains(number)) {
            for (long n = number * IdRange.SIZE; n < (number + 1) * IdRange.SIZE; n++) {
                model.put(n, Fate.OVER);
            }
        }
    }

    /** Otherwise instances that lease ranges, fall silent and return under new names would fill the leader's memory. */
    @Test
    void lostInstanceKeepsItsLeasesUnlessThereAreTooMany() {
        IdRangeLeases leases = new IdRangeLeases(TERM, LEASE_NANOS);
        IdRange block = leases.lease(Names.P1, Caller.ANONYMOUS, 0);
        leases.instanceLost(Names.P1);
        assertThat(leases.isUnopened(block.firstSeq())).isTrue();

        for (int others = 0; others < IdRangeLeases.MAX_OPEN; others++) {
            leases.lease(Names.Q1, Caller.ANONYMOUS, 0);
        }
        leases.instanceLost(Names.P1);
        assertThat(leases.isUnopened(block.firstSeq())).isFalse();
    }

    /** A range whose xids were all opened needs no state, and the leader takes a new one. */
    @Test
    void ownRangeIsReplacedWhenExhausted() {
        IdRangeLeases leases = new IdRangeLeases(TERM, LEASE_NANOS);
        for (long n = 0; n < IdRange.SIZE; n++) {
            assertThat(leases.openOwn()).isEqualTo(n);
        }
        assertThat(leases.openRanges()).isEmpty();
        IdRange other = leases.lease(Names.P1, Caller.ANONYMOUS, 0);
        assertThat(leases.openOwn()).isEqualTo(new IdRange(TERM, other.number() + 1).firstSeq());
    }

    @Test
    void rangeOfAnotherTermIsNotReturned() {
        IdRangeLeases leases = new IdRangeLeases(TERM, LEASE_NANOS);
        IdRange block = leases.lease(Names.P1, Caller.ANONYMOUS, 0);
        leases.returned(Names.P1, new IdRange(TERM - 1, block.number()));
        assertThat(leases.isUnopened(block.firstSeq())).isTrue();
        assertThat(leases.countOf(Names.P1)).isOne();
    }
}
