package dev.assent.samples.demo;

/** A database product that a demo service can use. */
enum DatabaseKind {
    H2("H2"),
    POSTGRES("PostgreSQL"),
    MARIADB("MariaDB");

    /** The product's display name. */
    final String title;

    DatabaseKind(String title) {
        this.title = title;
    }
}
