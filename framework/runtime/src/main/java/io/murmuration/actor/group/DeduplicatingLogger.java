package io.murmuration.actor.group;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Logs each distinct sentence once, up to {@link #SENTENCES_MAX} sentences. Not thread-safe. */
final class DeduplicatingLogger {
    /** Sentences contain names and incarnations that other nodes choose, so further ones are dropped. */
    static final int SENTENCES_MAX = 100;

    private final Logger log;
    private final String prefix;
    private final Set<String> logged = new HashSet<>();

    DeduplicatingLogger(Logger log, String prefix) {
        this.log = log;
        this.prefix = prefix;
    }

    /**
     * Logs a sentence, unless it was logged before.
     *
     * @param sentence the sentence, or null to log nothing
     * @param warning whether to log at WARN because an operator must act; otherwise INFO
     */
    void tell(@Nullable String sentence, boolean warning) {
        if (sentence == null || logged.size() >= SENTENCES_MAX || !logged.add(sentence)) {
            return;
        }
        if (warning) {
            log.warn("[{}] {}", prefix, sentence);
        } else {
            log.info("[{}] {}", prefix, sentence);
        }
    }
}
