package dev.assent.coordinator.config;

/** The format in which the {@code server} command writes its log. */
public enum LogFormat {
    /** One human-readable line per event. */
    TEXT,
    /** One JSON object per line. */
    JSON
}
