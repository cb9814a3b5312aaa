package dev.assent.samples.demo;

import java.util.Locale;
import java.util.Map;

/** An assignment of database products to the three services. */
public enum Databases {
    H2(DatabaseKind.H2, DatabaseKind.H2, DatabaseKind.H2),
    POSTGRES(DatabaseKind.POSTGRES, DatabaseKind.POSTGRES, DatabaseKind.POSTGRES),
    MARIADB(DatabaseKind.MARIADB, DatabaseKind.MARIADB, DatabaseKind.MARIADB),
    /** A different product for each service, within the same global transactions. */
    MIXED(DatabaseKind.H2, DatabaseKind.MARIADB, DatabaseKind.POSTGRES);

    private final Map<String, DatabaseKind> kinds;

    Databases(DatabaseKind orders, DatabaseKind inventory, DatabaseKind payments) {
        kinds = Map.of("orders", orders, "inventory", inventory, "payments", payments);
    }

    DatabaseKind of(String service) {
        DatabaseKind kind = kinds.get(service);
        if (kind == null) {
            throw new IllegalArgumentException("Unknown service: " + service);
        }
        return kind;
    }

    boolean use(DatabaseKind kind) {
        return kinds.containsValue(kind);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
