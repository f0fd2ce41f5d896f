package io.murmuration.actor.feed;

import io.murmuration.core.apply.feed.ProjectionRecord;

/**
 * Words a projection's failure. Later errors often only follow from the first, so that one is kept until the projection
 * makes progress, also when another node takes over. Not thread-safe.
 */
final class FailureText {
    private static final String FIRST = " The first error was: ";

    /** Leaves the first error a third of the record's text. */
    private static final int LATEST_CHARS_MAX = 380;

    private String text;
    private String first;

    FailureText(ProjectionRecord known) {
        text = known.failure();
        int at = text.indexOf(FIRST);
        first = at >= 0 ? text.substring(at + FIRST.length()) : known.needsOperator() ? "" : text;
    }

    String text() {
        return text;
    }

    /** Remembers an error of the target, without reporting it yet. */
    void note(String cause) {
        first = first.isEmpty() ? ProjectionRecord.oneLine(cause) : first;
    }

    void report(String why) {
        String line = ProjectionRecord.oneLine(why);
        text = first.isEmpty() || why.replaceAll("\\W", "").contains(first.replaceAll("\\W", ""))
                ? line
                : line.substring(0, Math.min(line.length(), LATEST_CHARS_MAX)) + FIRST + first;
    }

    /** Like {@link #report}, but never shortens the commands in the text. */
    void advise(String advice) {
        text = first.isEmpty() ? advice : advice + FIRST + first;
    }

    void clear() {
        text = "";
        first = "";
    }
}
