package dev.assent.proto.tls;

import java.io.IOException;

/** Supplies the current certificate of a process. It is read for each new connection, so that renewal needs no restart. */
@FunctionalInterface
public interface TlsSource {
    /** @throws IOException if the certificate, the key or the authorities are unusable */
    TlsMaterial read() throws IOException;
}
