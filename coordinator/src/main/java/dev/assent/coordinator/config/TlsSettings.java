package dev.assent.coordinator.config;

import dev.assent.coordinator.security.TlsIdentity;
import java.nio.file.Path;

/**
 * The node's mutual TLS settings.
 *
 * @param identity the node's certificate and key, and the authorities for nodes and operators
 * @param clientAuthorities the certificate authorities for applications
 */
public record TlsSettings(TlsIdentity identity, Path clientAuthorities) {}
