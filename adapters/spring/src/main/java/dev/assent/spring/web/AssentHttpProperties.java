package dev.assent.spring.web;

import java.util.List;
import java.util.Set;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The settings for HTTP calls in global transactions.
 *
 * @param excludeHosts Hosts that take no part in global transactions, such as third-party APIs. Calls to them carry no
 *     transaction, and their failures do not prevent a commit. An asterisk matches any characters.
 * @param requireTransaction Path patterns, each with an optional HTTP method in front, for which a request without a
 *     global transaction is refused with status 428.
 * @param acceptedStatuses Error statuses, such as 404, that do not prevent a commit when a GET or HEAD request receives
 *     them. The called service must confirm that it has kept no work.
 * @param maxResponseSize Largest response body that a client accepts in a global transaction. Clients read the whole
 *     body into memory before the call counts as successful.
 */
@ConfigurationProperties("assent.http")
public record AssentHttpProperties(
        @DefaultValue List<String> excludeHosts,
        @DefaultValue List<String> requireTransaction,
        @DefaultValue Set<Integer> acceptedStatuses,
        @DefaultValue("64MB") DataSize maxResponseSize) {
    public AssentHttpProperties {
        if (acceptedStatuses.stream().anyMatch(status -> status < 400 || status > 499)) {
            throw new IllegalArgumentException(
                    "assent.http.accepted-statuses must be from 400 to 499, not " + acceptedStatuses + ".");
        }
        if (maxResponseSize.toBytes() < 1
                || maxResponseSize.toBytes() > DataSize.ofGigabytes(1).toBytes()) {
            throw new IllegalArgumentException(
                    "assent.http.max-response-size must be from 1B to 1GB, not " + maxResponseSize + ".");
        }
    }
}
