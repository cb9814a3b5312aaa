package dev.assent.coordinator.config;

import dev.assent.api.ResourceName;
import dev.assent.proto.tls.CertificateIdentity;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.access.Role;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * The contents of an access file: the role of each identity, and the revoked certificates.
 *
 * @param grants by identity, or by a prefix that ends in {@code /*}
 * @param revoked the serial numbers of revoked certificates
 * @param hash a checksum of the file, to detect nodes whose files differ
 */
public record AccessPolicy(Map<String, Grant> grants, Set<BigInteger> revoked, String hash) {
    private static final String REVOKED = "revoked";
    private static final Pattern SERIAL = Pattern.compile("[0-9A-Fa-f]{1,2}(:?[0-9A-Fa-f]{2}){0,31}");

    /** One entry of the file. */
    public record Grant(Role role, List<ResourceName> serves) {}

    public AccessPolicy {
        grants = Map.copyOf(grants);
        revoked = Set.copyOf(revoked);
    }

    /**
     * Reads and validates an access file.
     *
     * @throws InvalidConfigException with all errors, if there are any
     */
    public static AccessPolicy read(Path file) throws InvalidConfigException {
        String text = YamlWalker.readFile(file);
        Reader reader = new Reader(new YamlWalker(file));
        boolean unused = reader.yaml.parse(text, reader::read);
        reader.yaml.throwIfInvalid();
        // This also rejects a file that is empty because it is being written.
        if (reader.grants.values().stream().noneMatch(grant -> grant.role() == Role.NODE)) {
            throw new InvalidConfigException(List.of(new ConfigError(
                    new ConfigLocation(file.toString(), 0),
                    "",
                    "no identity has the role node",
                    "an entry such as 'spiffe://shop/node/*: {role: node}'")));
        }
        CRC32 checksum = new CRC32();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        return new AccessPolicy(reader.grants, reader.revoked, "%08x".formatted(checksum.getValue()));
    }

    /** Returns the identity with its grant. An exact entry takes precedence, and then the longest prefix. */
    public Optional<Caller> callerOf(String identity) {
        Grant grant = grants.get(identity);
        for (int end = identity.lastIndexOf('/'); grant == null && end > 0; end = identity.lastIndexOf('/', end - 1)) {
            grant = grants.get(identity.substring(0, end) + "/*");
        }
        return Optional.ofNullable(grant)
                // A prefix such as spiffe://shop/* must not give a node's identity another role.
                .filter(found -> (found.role() == Role.NODE) == CertificateIdentity.isNode(identity))
                .map(found -> new Caller(new Identity(identity), found.role(), found.serves()));
    }

    private static final class Reader {
        private final YamlWalker yaml;
        private final Map<String, Grant> grants = new HashMap<>();
        private final Set<BigInteger> revoked = new HashSet<>();

        Reader(YamlWalker yaml) {
            this.yaml = yaml;
        }

        void read(Node root) {
            yaml.eachKey(root, "", (key, value) -> {
                if (key.getValue().equals(REVOKED)) {
                    eachItem(REVOKED, value, serial -> revoked.add(serial(serial)));
                } else {
                    grant(key.getValue(), value);
                }
            });
        }

        private static BigInteger serial(String text) {
            if (!SERIAL.matcher(text).matches()) {
                throw new IllegalArgumentException("'" + text + "' is not a hexadecimal serial number");
            }
            return new BigInteger(text.replace(":", ""), 16);
        }

        private void grant(String pattern, Node entry) {
            String example = pattern.endsWith("/*") ? pattern.substring(0, pattern.length() - 1) + "x" : pattern;
            if (!CertificateIdentity.isValid(example)) {
                yaml.addError(
                        entry, pattern, "not an identity such as spiffe://shop/service/a or spiffe://shop/user/*");
                return;
            }
            List<String> roleName = new ArrayList<>();
            List<ResourceName> serves = new ArrayList<>();
            yaml.eachKey(entry, pattern, (key, value) -> {
                switch (key.getValue()) {
                    case "role" -> yaml.optionalText(pattern, value).ifPresent(roleName::add);
                    case "serves" -> eachItem(pattern, value, name -> serves.add(new ResourceName(name)));
                    default ->
                        yaml.addError(key, pattern, "unknown setting '" + key.getValue() + "'; use role or serves");
                }
            });
            Optional<Role> role = Stream.of(Role.values())
                    .filter(known -> roleName.contains(known.toString()))
                    .findFirst();
            if (role.isEmpty()) {
                yaml.addError(entry, pattern, "the role must be one of " + List.of(Role.values()));
            } else if (role.get() != Role.SERVICE && !serves.isEmpty()) {
                yaml.addError(entry, pattern, "only a service can serve resources");
            } else if ((role.get() == Role.NODE) != CertificateIdentity.isNode(example)) {
                yaml.addError(
                        entry, pattern, "an identity has the role node if and only if its path starts with /node/");
            } else {
                grants.put(pattern, new Grant(role.get(), List.copyOf(serves)));
            }
        }

        private void eachItem(String path, Node node, Consumer<String> parser) {
            if (node instanceof SequenceNode list) {
                for (Node item : list.getValue()) {
                    try {
                        yaml.scalar(path, item).map(RawConfig.Value::text).ifPresent(parser);
                    } catch (IllegalArgumentException e) {
                        yaml.addError(item, path, String.valueOf(e.getMessage()));
                    }
                }
            } else if (!YamlWalker.isNull(node)) {
                yaml.addError(node, path, "not a list such as [a, b]");
            }
        }
    }
}
