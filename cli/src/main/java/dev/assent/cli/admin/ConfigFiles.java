package dev.assent.cli.admin;

import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.coordinator.config.InvalidConfigException;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.NodeConfigLoader;
import dev.assent.coordinator.util.Problem;
import java.nio.file.Path;
import java.util.List;

/** Loads configuration files for commands. */
public final class ConfigFiles {
    private ConfigFiles() {}

    /**
     * Loads a file and applies the overrides from this process's environment.
     *
     * @throws CommandFailedException if the configuration is invalid; lists every error on its own line
     */
    public static NodeConfig load(Path file) {
        return load(file, false);
    }

    /** Like {@link #load(Path)}, for a node that is about to start. See {@link NodeConfigLoader#loadForStart}. */
    public static NodeConfig loadForStart(Path file) {
        return load(file, true);
    }

    private static NodeConfig load(Path file, boolean isForStart) {
        try {
            return isForStart
                    ? NodeConfigLoader.loadForStart(file, System.getenv())
                    : NodeConfigLoader.load(file, System.getenv());
        } catch (InvalidConfigException e) {
            List<String> errors = e.errors();
            String count = errors.size() == 1 ? "1 error" : errors.size() + " errors";
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    new Problem(
                            "The configuration has " + count + ".",
                            "  " + String.join("\n  ", errors),
                            "Fix the configuration and try again. docs/reference/configuration.md lists every"
                                    + " setting."),
                    e);
        }
    }
}
