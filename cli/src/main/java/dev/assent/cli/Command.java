package dev.assent.cli;

import dev.assent.coordinator.util.Problem;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/**
 * Base class of all commands. Adds the {@code --help} and {@code --json} options.
 *
 * <p>A command returns an exit code or throws {@link CommandFailedException}. Its picocli annotation must include an
 * example in the footer.
 */
public abstract class Command implements Callable<Integer> {
    @Option(names = "--json", description = "Print one JSON object instead of text.")
    private boolean json;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean help;

    @Spec
    private @org.jspecify.annotations.Nullable CommandSpec spec;

    private Terminal terminal = Terminal.ofProcess();

    /** Runs the command and returns its exit status. */
    protected abstract ExitStatus run() throws Exception;

    @Override
    public final Integer call() throws Exception {
        return run().code();
    }

    /** Returns whether {@code --json} was given. */
    protected final boolean isJsonOutput() {
        return json;
    }

    /** Returns the terminal that the command writes to. */
    protected final Terminal terminal() {
        return terminal;
    }

    /** Prints the JSON object if {@code --json} was given, and the text otherwise. */
    protected final void print(Object jsonObject, String text) {
        terminal.out().println(json ? Json.text(jsonObject) : text);
    }

    /** Like {@link #print}, but prints the JSON on one line, so that a script can read it while the command still runs. */
    protected final void printLine(ObjectNode jsonObject, String text) {
        terminal.out().println(json ? jsonObject.toString() : text);
    }

    /** Returns a progress reporter, which prints nothing if {@code --json} was given. */
    protected final Progress progress() {
        return new Progress(terminal, json);
    }

    /** Returns an exception for a usage error that picocli cannot detect. */
    protected final CommandFailedException usageError(String what, String remedy) {
        String name = spec == null ? "" : spec.qualifiedName(" ");
        return new CommandFailedException(ExitCode.USAGE, new Problem(what, "", remedy + " See " + name + " --help."));
    }

    final void setTerminal(Terminal other) {
        terminal = other;
    }
}
