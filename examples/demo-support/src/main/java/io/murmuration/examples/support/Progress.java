package io.murmuration.examples.support;

import java.util.Locale;

/** Prints a demo's steps, each after the seconds since its start. Thread-safe. */
public final class Progress {
    private final long startNanos = System.nanoTime();
    private final String format;
    private final Locale locale;

    /** The width and the locale are those of the seconds. */
    public Progress(int width, Locale locale) {
        this.format = "%" + width + ".1f s  %s%n";
        this.locale = locale;
    }

    public void say(String line) {
        System.out.printf(locale, format, (System.nanoTime() - startNanos) / 1e9, line);
    }
}
