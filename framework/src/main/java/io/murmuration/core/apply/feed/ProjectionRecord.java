package io.murmuration.core.apply.feed;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a group knows of a projection. It decides which node works, and informs operators. Only the position that the
 * projection's target stores decides which events are applied. Its text is logged and stored.
 *
 * @param revision the log index of its last change; 0 if it does not exist
 * @param revisedMillis the elapsed log time of that change
 * @param owner the instance that runs it, then a slash and its node; empty if there is none
 * @param wanted the generation that an operator has asked for
 * @param generation the generation in the target, which each rebuild raises
 * @param count how many events the target reflects, or will when it has the state
 * @param loaded how many values of the state the target has got, or -1 if it is not loading the state
 * @param failure why it makes no progress, or empty
 */
public record ProjectionRecord(
        String name,
        long revision,
        long revisedMillis,
        String owner,
        long wanted,
        long generation,
        long count,
        long loaded,
        Rebuilds rebuilds,
        String failure) {
    private static final int FAILURE_CHARS_MAX = 600;
    private static final int FIELDS = 10;

    /** No instance has this name. */
    private static final String RETIRED = "resharded/";

    /** When a projection can be rebuilt. */
    public enum Rebuilds {
        NEVER,
        FROM_START,
        ALWAYS
    }

    /** Makes the failure one short line, which is valid Unicode. */
    public ProjectionRecord {
        failure = failure.isEmpty()
                ? ""
                : failure.substring(0, Math.min(failure.length(), FAILURE_CHARS_MAX))
                        .replaceAll("[\\p{Cc}\\p{Cs}]", " ");
    }

    /** A projection that has never run. */
    public static ProjectionRecord absent(String name) {
        return new ProjectionRecord(name, 0, 0, "", 0, 0, 0, 0, Rebuilds.NEVER, "");
    }

    /** A projection whose target has the data and positions of other shards. No node runs it. */
    static ProjectionRecord retired(String name) {
        return new ProjectionRecord(
                name,
                1,
                0,
                RETIRED,
                0,
                0,
                1,
                -1,
                Rebuilds.NEVER,
                "The number of shards has changed, so it would count data twice. Start it under a new"
                        + " name, and forget this one.");
    }

    public boolean isRetired() {
        return owner.equals(RETIRED);
    }

    static ProjectionRecord parse(String text) {
        String[] fields = text.split("\n", FIELDS);
        if (fields.length < FIELDS) {
            throw new IllegalArgumentException("The record of a projection is incomplete.");
        }
        return new ProjectionRecord(
                fields[0],
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                fields[3],
                Long.parseLong(fields[4]),
                Long.parseLong(fields[5]),
                Long.parseLong(fields[6]),
                Long.parseLong(fields[7]),
                Rebuilds.valueOf(fields[8]),
                fields[9]);
    }

    String text() {
        return Stream.of(name, revision, revisedMillis, owner, wanted, generation, count, loaded, rebuilds, failure)
                .map(String::valueOf)
                .collect(Collectors.joining("\n"));
    }

    ProjectionRecord revised(long index, long elapsedMillis, long asked) {
        return new ProjectionRecord(
                name, index, elapsedMillis, owner, asked, generation, count, loaded, rebuilds, failure);
    }

    public ProjectionRecord ownedBy(String next) {
        return new ProjectionRecord(
                name, revision, revisedMillis, next, wanted, generation, count, loaded, rebuilds, failure);
    }

    public ProjectionRecord failing(String why) {
        return new ProjectionRecord(
                name, revision, revisedMillis, owner, wanted, generation, count, loaded, rebuilds, why);
    }

    /** The node that runs it, or empty. */
    public String node() {
        return owner.substring(owner.indexOf('/') + 1);
    }

    /** Whether it loads the state, or is about to start again. */
    public boolean isLoading() {
        return loaded >= 0 || wanted > generation;
    }

    /** Whether it has work to do, given the end of the feed. */
    public boolean isBehind(long end) {
        return count != end || isLoading() || !failure.isEmpty();
    }
}
