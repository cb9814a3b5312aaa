package dev.assent.coordinator.config;

import dev.assent.coordinator.util.SpellingSuggestions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads overrides from environment variables named {@code ASSENT_} plus the setting's path in upper case. A misspelled
 * setting is an error, because it would leave the file's value in effect. Other variables with that prefix, such as
 * {@code ASSENT_HOME}, belong to the user's scripts and are only logged.
 */
final class EnvironmentSource {
    private static final Logger LOG = LoggerFactory.getLogger(EnvironmentSource.class);
    private static final String PREFIX = "ASSENT_";

    /** Variables that the launcher and the CLI read. */
    private static final Set<String> NON_NODE_VARIABLES = Set.of("ASSENT_JVM_OPTIONS", "ASSENT_NODES", "ASSENT_CERTS");

    /** Variables that Kubernetes sets in every pod for a service whose name starts with "assent". */
    private static final Pattern KUBERNETES_VARIABLES =
            Pattern.compile(".*_SERVICE_(HOST|PORT(_.*)?)|.*_PORT(_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?");

    private static final Pattern MEMBER = Pattern.compile("([^@]*)@(.*):([^:]*):([^:]*)");

    private final RawConfig raw;

    EnvironmentSource(RawConfig raw) {
        this.raw = raw;
    }

    void read(Map<String, String> environment) {
        Map<String, String> pathOf = new LinkedHashMap<>();
        ConfigKeys.SCALARS.forEach(key -> pathOf.put(key.variable(), key.path()));
        pathOf.put(ConfigKey.variable(ConfigKeys.MEMBERS), ConfigKeys.MEMBERS);
        new TreeMap<>(environment).forEach((variable, text) -> {
            String path = pathOf.get(variable);
            ConfigLocation where = new ConfigLocation("environment variable " + variable, 0);
            if (ConfigKeys.MEMBERS.equals(path)) {
                readMembers(text, where);
            } else if (path != null && !isServiceAddress(text)) {
                raw.put(path, new RawConfig.Value(text, where));
            } else if (path == null && variable.startsWith(PREFIX) && !isIgnored(variable)) {
                Optional<String> meant = SpellingSuggestions.closest(variable, pathOf.keySet());
                if (meant.isPresent()) {
                    raw.addError(
                            where,
                            "",
                            "does not match any setting; did you mean " + meant.get() + "?",
                            "ASSENT_ followed by a setting's path in upper case");
                } else {
                    LOG.info("Ignored an environment variable that is not a setting: name={}", variable);
                }
            }
        });
    }

    private static boolean isIgnored(String variable) {
        return NON_NODE_VARIABLES.contains(variable)
                || KUBERNETES_VARIABLES.matcher(variable).matches();
    }

    /**
     * Detects a Kubernetes service address. For example, a service named assent-node-client sets
     * ASSENT_NODE_CLIENT_PORT.
     */
    private static boolean isServiceAddress(String text) {
        return text.startsWith("tcp://") || text.startsWith("udp://");
    }

    private void readMembers(String text, ConfigLocation where) {
        List<RawConfig.Entry> entries = new ArrayList<>();
        for (String member : text.split(",", -1)) {
            Matcher matcher = MEMBER.matcher(member.strip());
            if (!matcher.matches()) {
                raw.addError(
                        where,
                        ConfigKeys.MEMBERS,
                        "'" + member.strip() + "' is not a valid member",
                        ConfigKeys.MEMBERS_ALLOWED);
                continue;
            }
            Map<String, RawConfig.Value> values = new LinkedHashMap<>();
            String host = matcher.group(2).replaceAll("^\\[(.*)]$", "$1");
            values.put(ConfigKeys.MEMBER_ID.path(), new RawConfig.Value(matcher.group(1), where));
            values.put(ConfigKeys.MEMBER_HOST.path(), new RawConfig.Value(host, where));
            values.put(ConfigKeys.MEMBER_CLIENT_PORT.path(), new RawConfig.Value(matcher.group(3), where));
            values.put(ConfigKeys.MEMBER_RAFT_PORT.path(), new RawConfig.Value(matcher.group(4), where));
            entries.add(new RawConfig.Entry(values, where));
        }
        raw.putMembers(where, entries);
    }
}
