package dev.assent.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The output streams of a command. Only results go to {@code out}, so that they can be piped. As thread-safe as the
 * streams.
 *
 * @param out the stream for results
 * @param err the stream for progress and errors
 * @param isInteractive whether the output is a terminal on which lines can be overwritten
 * @param hasColor whether colors are enabled
 */
public record Terminal(PrintStream out, PrintStream err, boolean isInteractive, boolean hasColor) {
    /**
     * Returns the standard streams of this process. Colors are disabled by a non-empty {@code NO_COLOR} (no-color.org),
     * by {@code TERM=dumb}, and if the output is not a terminal.
     */
    public static Terminal ofProcess() {
        // Prefer the launcher's property: since JDK 22, System.console() exists even without a terminal.
        String property = System.getProperty("assent.terminal");
        boolean isTerminal = property == null ? System.console() != null : property.equals("true");
        return of(utf8(FileDescriptor.out), utf8(FileDescriptor.err), isTerminal, System.getenv());
    }

    /** Opens a UTF-8 stream. JSON must be UTF-8, but the locale of a container often selects ASCII. */
    private static PrintStream utf8(FileDescriptor descriptor) {
        return new PrintStream(new FileOutputStream(descriptor), true, StandardCharsets.UTF_8);
    }

    static Terminal of(PrintStream out, PrintStream err, boolean isTerminal, Map<String, String> environment) {
        boolean isInteractive = isTerminal && !"dumb".equals(environment.get("TERM"));
        boolean noColor = !environment.getOrDefault("NO_COLOR", "").isEmpty();
        return new Terminal(out, err, isInteractive, isInteractive && !noColor);
    }

    /** Joins lines and replaces control characters, so that text from a service cannot control the terminal. */
    public static String printable(String text) {
        return text.replaceAll("[\\r\\n]\\s*", " ").replaceAll("\\p{Cc}", "?");
    }

    /** Returns the text in the given style, or unchanged if colors are disabled. */
    public String styled(Style style, String text) {
        return hasColor ? style.code + text + "\u001b[0m" : text;
    }

    /** An ANSI text style. */
    public enum Style {
        GOOD("\u001b[32m"),
        BAD("\u001b[31m"),
        FAINT("\u001b[2m"),
        STRONG("\u001b[1m");

        private final String code;

        Style(String code) {
            this.code = code;
        }
    }
}
