package dev.assent.protocol.deadlock;

/**
 * A database session that waits for a lock that another session holds or requested earlier.
 *
 * @param waiter the database's ID of the waiting session
 * @param blocker the ID of the other session, or the branch ID of a prepared branch that has no session
 */
public record LockWait(String waiter, String blocker) {

    private static final int MAX_SESSION_LENGTH = 48;

    public LockWait {
        checkSession(waiter);
        checkSession(blocker);
    }

    /** Session IDs appear in the messages of other services, so they cannot be free text. */
    static void checkSession(String session) {
        boolean isValid = !session.isEmpty()
                && session.length() <= MAX_SESSION_LENGTH
                && session.chars()
                        .allMatch(c -> (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '-');
        if (!isValid) {
            throw new IllegalArgumentException(
                    "a session must be 1 to " + MAX_SESSION_LENGTH + " characters of a-z, 0-9, dots and dashes");
        }
    }
}
