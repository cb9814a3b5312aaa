package dev.assent.protocol.access;

/**
 * An action of an operator or admin, as the audit log describes it.
 *
 * @param name a stable verb, such as {@code rollback} or {@code add-member}
 * @param target the transaction, branch or node
 * @param reason the caller's reason; may be empty
 */
public record AuditedAction(String name, String target, String reason) {
    /** The maximum length of each component, in characters. */
    public static final int MAX_LENGTH = 500;

    /** @throws IllegalArgumentException if a component is too long, or has a line break that would allow log injection */
    public AuditedAction {
        for (String text : new String[] {name, target, reason}) {
            if (text.length() > MAX_LENGTH || text.chars().anyMatch(Character::isISOControl)) {
                throw new IllegalArgumentException(
                        "The reason must be one line of at most " + MAX_LENGTH + " characters.");
            }
        }
    }
}
