package dev.assent.spring;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/** Supplies the addresses of the cluster. A bean of this type replaces the property {@code assent.coordinators}. */
@FunctionalInterface
public interface AssentConnectionDetails extends ConnectionDetails {
    /** Returns the client addresses of the coordinator nodes, as {@code host:port,host:port,…}. */
    String coordinators();

    /** Returns the default of {@code assent.development}: whether the cluster serves development or tests. */
    default boolean development() {
        return false;
    }
}
