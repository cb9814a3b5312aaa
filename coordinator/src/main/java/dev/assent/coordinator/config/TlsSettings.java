package dev.assent.coordinator.config;

import dev.assent.proto.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;

/**
 * The node's mutual TLS settings.
 *
 * @param files the node's certificate and key, and the trusted authorities
 * @param access the access file, which grants roles to identities
 */
public record TlsSettings(TlsFiles files, Path access) {
    static {
        // Disable session resumption: a resumed session presents no certificate. Netty reads these properties once,
        // before its first connection.
        System.setProperty("jdk.tls.server.enableSessionTicketExtension", "false");
        for (String netty : List.of("io.grpc.netty.shaded", "org.apache.ratis.thirdparty")) {
            System.setProperty(netty + ".io.netty.handler.ssl.openssl.sessionCacheServer", "false");
        }
    }
}
