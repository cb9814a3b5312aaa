package dev.assent.cli.cert;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Edits the text of {@code access.yaml}. Keeps the entries that were added manually. Not thread-safe. */
final class AccessEditor {
    private static final String REVOKED = "revoked";
    private static final String HEADER = """
        # Grants a role to each identity. Nodes deny all other identities, and reload this file when it changes.
        # You can edit this file. ./assent cert keeps your entries, but not your comments.
        """;

    private final Map<String, Object> grants = new LinkedHashMap<>();
    private final List<String> revoked = new ArrayList<>();

    /** Reads the file. A missing file is an error, because a new one would lack the revocations. */
    static AccessEditor read(Path file) throws IOException {
        AccessEditor editor = new AccessEditor();
        try {
            if (!(new Load(LoadSettings.builder().build()).loadFromString(Files.readString(file))
                    instanceof Map<?, ?> entries)) {
                throw new IOException(file + " is not a YAML mapping");
            }
            entries.forEach((key, value) -> editor.grants.put(String.valueOf(key), value));
        } catch (YamlEngineException e) {
            throw new IOException(file + " is not valid YAML: " + e.getMessage(), e);
        }
        Object serials = editor.grants.remove(REVOKED);
        if (serials instanceof List<?> list && list.stream().allMatch(String.class::isInstance)) {
            list.forEach(serial -> editor.revoked.add((String) serial));
        } else if (serials != null) {
            throw new IOException("'revoked' in " + file + " is not a list of quoted serial numbers");
        }
        return editor;
    }

    void grant(String identity, String role, List<String> serves) {
        Map<String, Object> grant = new LinkedHashMap<>();
        grant.put("role", role);
        if (!serves.isEmpty()) {
            grant.put("serves", new ArrayList<>(serves));
        }
        grants.put(identity, grant);
    }

    /** Returns the grant of an identity as one line, or an empty string if it has no entry of its own. */
    String grantOf(String identity) {
        Object grant = grants.get(identity);
        return grant == null ? "" : oneLine(grant);
    }

    /** Lists the certificate as revoked, and removes the grant of its identity. */
    void revoke(IssuedCertificate certificate) {
        grants.remove(certificate.identity());
        if (!isRevoked(certificate)) {
            revoked.add(certificate.serial());
        }
    }

    boolean isRevoked(IssuedCertificate certificate) {
        BigInteger serial = certificate.certificate().getSerialNumber();
        return revoked.stream().anyMatch(listed -> listed.replace(":", "").equalsIgnoreCase(serial.toString(16)));
    }

    String text() {
        StringBuilder text = new StringBuilder(HEADER);
        grants.forEach((identity, grant) -> text.append(identity + ": " + oneLine(grant) + "\n"));
        text.append(REVOKED + (revoked.isEmpty() ? ": []\n" : ":\n"));
        revoked.forEach(serial -> text.append("  - \"" + serial + "\"\n"));
        return text.toString();
    }

    private static String oneLine(Object value) {
        DumpSettings settings = DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.FLOW)
                .setWidth(Integer.MAX_VALUE)
                .build();
        return new Dump(settings).dumpToString(value).strip();
    }
}
