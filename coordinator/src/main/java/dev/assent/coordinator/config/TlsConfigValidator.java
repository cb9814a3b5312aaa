package dev.assent.coordinator.config;

import dev.assent.proto.tls.CertificateIdentity;
import dev.assent.proto.tls.Pem;
import dev.assent.proto.tls.PemException;
import dev.assent.proto.tls.TlsFiles;
import dev.assent.protocol.access.Role;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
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
    record FileError(ConfigKey<?> key, String problem) {}

    private interface FileReader<T> {
        T read(Path file) throws PemException, InvalidConfigException;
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
                        new TlsFiles(
                                resolved.apply(certificate),
                                resolved.apply(settings.get(ConfigKeys.PRIVATE_KEY)),
                                resolved.apply(settings.get(ConfigKeys.AUTHORITIES))),
                        resolved.apply(settings.get(ConfigKeys.ACCESS))));
    }

    List<FileError> check() {
        if (ConfigKeys.TLS.stream().noneMatch(key -> settings.find(key).isPresent())) {
            if (!isSet(ConfigKeys.INSECURE) && !isSet(ConfigKeys.DEVELOPMENT)) {
                errors.add(new FileError(
                        ConfigKeys.CERTIFICATE,
                        "missing: without TLS, any host that reaches the node can complete any transaction. Create"
                                + " certificates with ./assent cert init, or accept that risk with 'insecure: true'"));
            }
            return errors;
        } else if (isSet(ConfigKeys.INSECURE)) {
            errors.add(new FileError(ConfigKeys.INSECURE, "contradicts the tls section; remove one of them"));
        }
        Optional<List<X509Certificate>> chain = read(ConfigKeys.CERTIFICATE, Pem::certificates);
        Optional<PrivateKey> key = read(ConfigKeys.PRIVATE_KEY, Pem::key);
        var unused = read(ConfigKeys.AUTHORITIES, Pem::certificates);
        Optional<AccessPolicy> access = read(ConfigKeys.ACCESS, AccessPolicy::read);
        if (chain.isPresent() && access.isPresent()) {
            checkOwnRole(chain.get().get(0), access.get());
        }
        if (chain.isPresent()
                && key.isPresent()
                && !Pem.isKeyPair(key.get(), chain.get().get(0).getPublicKey())) {
            errors.add(new FileError(ConfigKeys.PRIVATE_KEY, "does not match the certificate"));
        }
        return errors;
    }

    private boolean isSet(ConfigKey<Boolean> flag) {
        return settings.find(flag).orElse(false);
    }

    private void checkOwnRole(X509Certificate certificate, AccessPolicy access) {
        try {
            String identity = CertificateIdentity.of(certificate);
            if (access.callerOf(identity).filter(own -> own.role() == Role.NODE).isEmpty()) {
                errors.add(
                        new FileError(ConfigKeys.CERTIFICATE, identity + " does not have the role node in tls.access"));
            }
        } catch (CertificateException e) {
            errors.add(new FileError(ConfigKeys.CERTIFICATE, String.valueOf(e.getMessage())));
        }
    }

    private <T> Optional<T> read(ConfigKey<Path> key, FileReader<T> reading) {
        Optional<Path> file = settings.find(key).map(resolved);
        if (file.isEmpty()) {
            errors.add(new FileError(key, "missing: set all four TLS files or none"));
            return Optional.empty();
        }
        try {
            return Optional.of(reading.read(file.get()));
        } catch (PemException | InvalidConfigException e) {
            errors.add(new FileError(key, String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }
}
