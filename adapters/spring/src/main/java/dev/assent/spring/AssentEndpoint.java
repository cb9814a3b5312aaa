package dev.assent.spring;

import dev.assent.sdk.Assent;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** The read-only Actuator endpoint {@code assent}. Thread-safe. */
@Endpoint(id = "assent")
public class AssentEndpoint {
    private final Assent assent;
    private final StartupSummary summary;

    AssentEndpoint(Assent assent, StartupSummary summary) {
        this.assent = assent;
        this.summary = summary;
    }

    /** Returns the details of the health indicator, and the startup summary as {@code setup}. */
    @ReadOperation
    public Map<String, Object> status() {
        AssentHealth health = AssentHealth.of(assent);
        Map<String, Object> status = new TreeMap<>(health.details());
        status.put("connected", health.isUp());
        status.put("setup", summary.items());
        return status;
    }
}
