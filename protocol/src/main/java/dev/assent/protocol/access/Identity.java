package dev.assent.protocol.access;

/**
 * The authenticated name of a process or a person.
 *
 * @param name the URI in the certificate, such as {@code spiffe://shop/service/payments}
 */
public record Identity(String name) {
    /** The identity of every caller of a node without TLS. No rule restricts it, and no certificate can carry it. */
    public static final Identity ANONYMOUS = new Identity("anonymous");

    public boolean isAnonymous() {
        return this == ANONYMOUS || name.equals(ANONYMOUS.name);
    }

    @Override
    public String toString() {
        return name;
    }
}
