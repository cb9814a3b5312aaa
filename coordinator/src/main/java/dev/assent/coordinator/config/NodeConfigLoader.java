package dev.assent.coordinator.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Loads a node's configuration from a file, applies environment overrides and validates the result. Reports all errors
 * together.
 */
public final class NodeConfigLoader {
    private final Path file;
    private final RawConfig raw = new RawConfig();
    private final ConfigValues settings = new ConfigValues();
    private final List<ConfigError> errors = new ArrayList<>();

    private NodeConfigLoader(Path file) {
        this.file = file;
    }

    /**
     * Loads and validates a configuration.
     *
     * @param file a YAML file; relative paths in it are resolved against its directory
     * @param environment usually {@link System#getenv()}; variables that start with {@code ASSENT_} override the file
     * @throws InvalidConfigException with all errors, if there are any
     */
    public static NodeConfig load(Path file, Map<String, String> environment) throws InvalidConfigException {
        return new NodeConfigLoader(file).load(environment, false);
    }

    /**
     * Like {@link #load}, for a node that is about to start on this machine. If the configuration is invalid, the errors also
     * include busy ports and an unusable data directory, so that the user can fix everything in one pass.
     */
    public static NodeConfig loadForStart(Path file, Map<String, String> environment) throws InvalidConfigException {
        return new NodeConfigLoader(file).load(environment, true);
    }

    private NodeConfig load(Map<String, String> environment, boolean isForStart) throws InvalidConfigException {
        if (!new YamlSource(file.toString(), raw).read(YamlWalker.readFile(file))) {
            throw new InvalidConfigException(raw.errors());
        }
        new EnvironmentSource(raw).read(environment);
        errors.addAll(raw.errors());
        ConfigKeys.SCALARS.forEach(key -> parse(key, key.path(), raw.find(key.path()), fileLocation(), settings));
        List<Member> members = members();
        errors.addAll(new CrossFieldValidator(raw, settings, fileLocation()).check(members));
        TlsConfigValidator tls = new TlsConfigValidator(settings, this::resolved);
        tls.check().stream()
                .map(this::error)
                .filter(found ->
                        errors.stream().noneMatch(reported -> reported.key().equals(found.key())))
                .toList()
                .forEach(errors::add);
        if (!errors.isEmpty()) {
            if (isForStart) {
                checkHost(members);
            }
            throw new InvalidConfigException(errors);
        }
        return build(members, tls.settings());
    }

    /** Checks the valid settings against this machine. */
    private void checkHost(List<Member> members) {
        HostCheck check = new HostCheck();
        String host = settings.get(ConfigKeys.LISTEN_HOST);
        Optional<Member> self = settings.find(ConfigKeys.NODE_ID)
                .flatMap(id -> members.stream()
                        .filter(member -> member.id().equals(id))
                        .findFirst());
        settings.find(ConfigKeys.CLIENT_PORT)
                .or(() -> self.map(Member::clientPort))
                .ifPresent(port -> check.port(ConfigKeys.CLIENT_PORT, host, port));
        settings.find(ConfigKeys.RAFT_PORT)
                .or(() -> self.map(Member::raftPort))
                .ifPresent(port -> check.port(ConfigKeys.RAFT_PORT, host, port));
        settings.find(ConfigKeys.HTTP_PORT).ifPresent(port -> check.port(ConfigKeys.HTTP_PORT, host, port));
        settings.find(ConfigKeys.DATA_DIRECTORY).map(this::resolved).ifPresent(check::directory);
        check.problems()
                .forEach((path, problem) -> errors.add(new ConfigError(
                        raw.find(path).map(RawConfig.Value::where).orElse(fileLocation()), path, problem, "")));
    }

    private List<Member> members() {
        if (raw.membersAt().isEmpty()) {
            boolean reported = errors.stream().anyMatch(error -> error.key().startsWith(ConfigKeys.MEMBERS));
            if (!reported) {
                errors.add(new ConfigError(fileLocation(), ConfigKeys.MEMBERS, "missing", ConfigKeys.MEMBERS_ALLOWED));
            }
            return List.of();
        }
        List<Member> members = new ArrayList<>();
        List<RawConfig.Entry> entries = raw.members();
        for (int i = 0; i < entries.size(); i++) {
            member(entries.get(i), ConfigKeys.MEMBERS + "[" + i + "].").ifPresent(members::add);
        }
        if (entries.isEmpty() || entries.size() > ClusterSettings.MAX_MEMBERS) {
            errors.add(new ConfigError(
                    raw.membersAt().get(),
                    ConfigKeys.MEMBERS,
                    entries.size() + " entries",
                    ConfigKeys.MEMBERS_ALLOWED));
        }
        return members.size() == entries.size() ? members : List.of();
    }

    private Optional<Member> member(RawConfig.Entry entry, String prefix) {
        ConfigValues values = new ConfigValues();
        for (ConfigKey<?> key : ConfigKeys.MEMBER) {
            String path = prefix + key.path();
            parse(key, path, Optional.ofNullable(entry.values().get(key.path())), entry.where(), values);
        }
        if (!ConfigKeys.MEMBER.stream().allMatch(key -> values.find(key).isPresent())) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Member(
                    values.get(ConfigKeys.MEMBER_ID),
                    values.get(ConfigKeys.MEMBER_HOST),
                    values.get(ConfigKeys.MEMBER_CLIENT_PORT),
                    values.get(ConfigKeys.MEMBER_RAFT_PORT)));
        } catch (IllegalArgumentException e) {
            errors.add(new ConfigError(
                    entry.where(), prefix + "raft-port", String.valueOf(e.getMessage()), "another port"));
            return Optional.empty();
        }
    }

    private <T> void parse(
            ConfigKey<T> key, String path, Optional<RawConfig.Value> found, ConfigLocation owner, ConfigValues into) {
        if (found.isEmpty()) {
            // The source has already reported a value that is present but has the wrong shape.
            boolean reported = errors.stream().anyMatch(error -> error.key().equals(path));
            if (key.presence() == ConfigKey.Presence.REQUIRED && !reported) {
                errors.add(new ConfigError(owner, path, "missing", key.type().allowed()));
            }
            return;
        }
        try {
            into.put(key, key.type().parse(found.get().text()));
        } catch (IllegalArgumentException e) {
            String problem = "'" + found.get().text() + "' is invalid: " + e.getMessage();
            errors.add(new ConfigError(
                    found.get().where(), path, problem, key.type().allowed()));
        }
    }

    private ConfigError error(TlsConfigValidator.FileError found) {
        ConfigKey<?> key = found.key();
        ConfigLocation where = raw.find(key.path()).map(RawConfig.Value::where).orElse(fileLocation());
        return new ConfigError(where, key.path(), found.problem(), key.type().allowed());
    }

    private Path resolved(Path given) {
        return file.toAbsolutePath().resolveSibling(given).normalize();
    }

    private NodeConfig build(List<Member> members, Optional<TlsSettings> tls) {
        ClusterSettings cluster = new ClusterSettings(
                settings.get(ConfigKeys.CLUSTER_NAME),
                settings.get(ConfigKeys.SHARDS),
                members,
                settings.get(ConfigKeys.DEVELOPMENT));
        Member self = cluster.member(settings.get(ConfigKeys.NODE_ID)).orElseThrow();
        NodeSettings node = new NodeSettings(
                self.id(),
                settings.get(ConfigKeys.LISTEN_HOST),
                settings.find(ConfigKeys.CLIENT_PORT).orElse(self.clientPort()),
                settings.find(ConfigKeys.RAFT_PORT).orElse(self.raftPort()),
                resolved(settings.get(ConfigKeys.DATA_DIRECTORY)),
                settings.find(ConfigKeys.HTTP_PORT),
                settings.get(ConfigKeys.LOG_FORMAT),
                settings.get(ConfigKeys.DRAIN_TIMEOUT));
        return new NodeConfig(
                cluster,
                node,
                TransactionSettings.of(settings),
                SessionSettings.of(settings),
                OutcomeSettings.of(settings),
                RaftSettings.of(settings),
                tls);
    }

    private ConfigLocation fileLocation() {
        return new ConfigLocation(file.toString(), 0);
    }
}
