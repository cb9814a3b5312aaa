package dev.assent.spring;

import dev.assent.sdk.ConfigurationException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains the startup failures that Assent causes, in terms of properties instead of builder methods. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class AssentFailureAnalyzer implements FailureAnalyzer {
    private static final Map<String, String> PROPERTIES = Map.ofEntries(
            Map.entry("coordinators", "assent.coordinators"),
            Map.entry("development", "assent.development=true"),
            Map.entry("resource", "assent.resources.<bean>.name"),
            Map.entry("allowStatements", "assent.resources.<bean>.allow-statements"),
            Map.entry("threePhaseCommit", "assent.three-phase.address"),
            Map.entry("tls", "assent.ssl.bundle"),
            Map.entry("beginTimeout", "assent.begin-timeout"),
            Map.entry("outcomeTimeout", "assent.outcome-timeout"),
            Map.entry("admissionTimeout", "assent.admission-timeout"),
            Map.entry("closeTimeout", "assent.close-timeout"));
    /** A builder call, or a timeout setting at the start of a sentence. */
    private static final Pattern SETTING = Pattern.compile("\\b(\\w+)\\([^()]*\\)|^(\\w+Timeout)\\b");

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConfigurationException invalid) {
                return new FailureAnalysis(
                        invalid.problems().stream()
                                .map(problem -> "%n  - %s".formatted(inProperties(problem)))
                                .collect(Collectors.joining("", "Assent cannot start:", "")),
                        "Correct these problems. To start without global transactions, set assent.enabled=false.",
                        cause);
            } else if (cause instanceof RecoveryTimeoutException) {
                return new FailureAnalysis(
                        cause.getMessage(),
                        "Check that the nodes in assent.coordinators are reachable, or raise assent.recovery.timeout."
                                + " Run 'assent doctor' to find branches that cannot complete automatically.",
                        cause);
            } else if (cause instanceof BeanNotOfRequiredTypeException wrong
                    && wrong.getActualType() == ResourceDataSource.class) {
                String type = wrong.getRequiredType().getSimpleName();
                return new FailureAnalysis(
                        "Cannot inject bean '" + wrong.getBeanName() + "' as " + type + ". Assent has wrapped the pool,"
                                + " because its own connections would bypass global transactions.",
                        "Inject javax.sql.DataSource. To read the pool's settings, call unwrap(" + type
                                + ".class) on it.",
                        cause);
            }
        }
        return null;
    }

    private static String inProperties(String problem) {
        return SETTING.matcher(problem.replace("Call coordinators(", "Set coordinators("))
                .replaceAll(found -> Matcher.quoteReplacement(
                        PROPERTIES.getOrDefault(found.group(found.group(1) != null ? 1 : 2), found.group())));
    }
}
