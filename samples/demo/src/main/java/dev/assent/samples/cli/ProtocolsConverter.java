package dev.assent.samples.cli;

import dev.assent.samples.demo.ProtocolMix;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the values of {@code --protocol}. Stateless. */
final class ProtocolsConverter implements ITypeConverter<ProtocolMix> {
    @Override
    public ProtocolMix convert(String text) {
        return Stream.of(ProtocolMix.values())
                .filter(protocols -> protocols.toString().equals(text))
                .findFirst()
                .orElseThrow(() -> new TypeConversionException("expected one of "
                        + Arrays.stream(ProtocolMix.values())
                                .map(ProtocolMix::toString)
                                .collect(Collectors.joining(", "))
                        + ", not '" + text + "'"));
    }
}
