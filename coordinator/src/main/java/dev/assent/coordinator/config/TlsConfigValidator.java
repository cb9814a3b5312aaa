package dev.assent.coordinator.config;

import dev.assent.coordinator.security.Pem;
import dev.assent.coordinator.security.PemException;
import dev.assent.coordinator.security.TlsIdentity;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Validates the {@code tls} section. Reads the referenced files, so that errors appear at startup and not at the first
 * connection.
 */
final class TlsConfigValidator {
    private final ConfigValues settings;
    private final UnaryOperator<Path> resolved;
    private final List<FileError> errors = new ArrayList<>();

    /** An error in the file that a setting refers to. */
    record FileError(ConfigKey<Path> key, String problem) {}

    private interface PemReader<T> {
        T read(Path file) throws PemException;
    }

    /** @param resolved resolves a path from the configuration */
    TlsConfigValidator(ConfigValues settings, UnaryOperator<Path> resolved) {
        this.settings = settings;
        this.resolved = resolved;
    }

    /** Returns the settings, or empty if TLS is off. Call only after {@link #check} has found no errors. */
    Optional<TlsSettings> settings() {
        return settings.find(ConfigKeys.CERTIFICATE)
                .map(certificate -> new TlsSettings(
                        new TlsIdentity(
                                resolved.apply(certificate),
                                resolved.apply(settings.get(ConfigKeys.PRIVATE_KEY)),
                                resolved.apply(settings.get(ConfigKeys.NODE_AUTHORITIES))),
                        resolved.apply(settings.get(ConfigKeys.CLIENT_AUTHORITIES))));
    }

    List<FileError> check() {
        if (ConfigKeys.TLS.stream().noneMatch(key -> settings.find(key).isPresent())) {
            return List.of();
        }
        Optional<List<X509Certificate>> chain = read(ConfigKeys.CERTIFICATE, Pem::certificates);
        Optional<PrivateKey> key = read(ConfigKeys.PRIVATE_KEY, Pem::key);
        List<X509Certificate> ofNodes =
                read(ConfigKeys.NODE_AUTHORITIES, Pem::certificates).orElse(List.of());
        List<X509Certificate> ofClients =
                read(ConfigKeys.CLIENT_AUTHORITIES, Pem::certificates).orElse(List.of());
        if (ofClients.stream().anyMatch(ofNodes::contains)) {
            errors.add(new FileError(
                    ConfigKeys.CLIENT_AUTHORITIES,
                    "contains an authority that is also in " + ConfigKeys.NODE_AUTHORITIES.path()
                            + ", so every application could write the Raft log"));
        }
        if (chain.isPresent()
                && key.isPresent()
                && !Pem.isKeyPair(key.get(), chain.get().get(0).getPublicKey())) {
            errors.add(new FileError(ConfigKeys.PRIVATE_KEY, "does not match the certificate"));
        }
        return errors;
    }

    private <T> Optional<T> read(ConfigKey<Path> key, PemReader<T> reading) {
        Optional<Path> file = settings.find(key).map(resolved);
        if (file.isEmpty()) {
            errors.add(new FileError(key, "missing: set all four TLS files or none"));
            return Optional.empty();
        }
        try {
            return Optional.of(reading.read(file.get()));
        } catch (PemException e) {
            errors.add(new FileError(key, String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }
}
