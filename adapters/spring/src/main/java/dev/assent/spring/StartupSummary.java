package dev.assent.spring;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Collects the pools, beans, clients and servers that take part in global transactions, and logs them once when the
 * application has started. Has no dependencies, so a bean post-processor can inject it. Thread-safe.
 */
public final class StartupSummary implements ApplicationListener<ContextRefreshedEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(StartupSummary.class);

    private final Map<String, Set<String>> items = new TreeMap<>();
    private boolean logged;

    /**
     * Adds an item. Duplicates are ignored.
     *
     * @param category the label of the line, such as {@code clients}
     * @param item a human-readable name, such as {@code RestClient}
     */
    public synchronized void add(String category, String item) {
        items.computeIfAbsent(category, key -> new TreeSet<>()).add(item);
    }

    /** Returns a sorted copy of the items, by category. */
    public synchronized Map<String, List<String>> items() {
        Map<String, List<String>> copy = new TreeMap<>();
        items.forEach((category, names) -> copy.put(category, List.copyOf(names)));
        return copy;
    }

    @Override
    public synchronized void onApplicationEvent(ContextRefreshedEvent event) {
        if (!logged) {
            logged = true;
            StringBuilder lines = new StringBuilder();
            items.forEach(
                    (category, names) -> lines.append("%n  %s: %s".formatted(category, String.join(", ", names))));
            LOG.info("Global transactions are enabled:{}", lines);
        }
    }
}
