package io.murmuration.core.apply.feed;

import io.murmuration.core.apply.feed.ProjectionNotes.Standing;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a group knows of a projection. It decides which node works, and informs operators. Only the position that the
 * projection's target stores decides which events are applied. Its text is logged and stored.
 *
 * @param revision the log index of its last change; 0 if it does not exist
 * @param revisedMillis the elapsed log time of that change
 * @param owner the instance that runs it, a space and any {@link ProjectionNotes}, then a slash and its node. The
 *     instance and the node are empty if none runs it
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
    /** Why a target with the data of other shards can be neither rebuilt nor resumed. */
    public static final String RESHARDED = "The partition rule or the number of shards has changed,"
            + " so it would count data twice. Start it"
            + " under a new name, and forget this one. First empty its tables or topic, because no reset erases the"
            + " data of other shards. Keep them only if it does not load the state, and you need their events.";

    private static final int FAILURE_CHARS_MAX = 600;
    private static final int FIELDS = 10;

    /** No instance has this name. */
    private static final String RETIRED = "resharded/";

    /** Nor has any this one. */
    private static final String HELD = "held";

    /** When a projection can be rebuilt. */
    public enum Rebuilds {
        NEVER,
        FROM_START,
        ALWAYS
    }

    /** Makes the failure one short line, which is valid Unicode. */
    public ProjectionRecord {
        failure = oneLine(failure);
    }

    public static String oneLine(String failure) {
        return failure.isEmpty()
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
        return new ProjectionRecord(name, 1, 0, RETIRED, 0, 0, 1, -1, Rebuilds.NEVER, RESHARDED);
    }

    public boolean isRetired() {
        return owner.equals(RETIRED);
    }

    /**
     * How the record is shown while its group holds projections. No instance owns it, so those of every release stop.
     * The node stays until its instance has done so.
     */
    ProjectionRecord held() {
        return isRetired() ? this : ownedBy(HELD + "/" + node());
    }

    public boolean isHeld() {
        return instance().equals(HELD);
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

    /** The record of a predecessor. Its owner is gone, and the target may have changed since. */
    ProjectionRecord restored() {
        Standing before = notes().standing();
        return isRetired()
                ? this
                : with(notes().with(before.isTrusted() ? Standing.RESTORED : before))
                        .ownedBy("");
    }

    public ProjectionNotes notes() {
        if (!notesText().isEmpty()) {
            return ProjectionNotes.parse(notesText().strip());
        }
        Standing standing = isRetired() ? Standing.RESHARDED : revision == 0 ? Standing.NEW : Standing.FOLLOWING;
        return ProjectionNotes.initial(standing, rebuilds == Rebuilds.ALWAYS);
    }

    /** The instance that runs it, or empty. */
    public String instance() {
        return beforeNode().split(" ", 2)[0];
    }

    private String notesText() {
        return beforeNode().substring(instance().length());
    }

    private String beforeNode() {
        return owner.substring(0, Math.max(0, owner.indexOf('/')));
    }

    public ProjectionRecord with(ProjectionNotes notes) {
        return withOwner(instance() + " " + notes.text() + "/" + node());
    }

    public ProjectionRecord withProgress(long generation, long count, long loaded) {
        return new ProjectionRecord(
                name, revision, revisedMillis, owner, wanted, generation, count, loaded, rebuilds, failure);
    }

    /** Takes an instance, a slash and its node, or an empty text. The notes stay. */
    public ProjectionRecord ownedBy(String next) {
        return notesText().isEmpty() ? withOwner(next) : withOwner(next).with(notes());
    }

    private ProjectionRecord withOwner(String next) {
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

    /** Whether any node has seen or written a position in its target. */
    public boolean hadPosition() {
        return loaded != 0 || !notes().reached().equals(ProjectionNotes.UNKNOWN);
    }

    /** Whether it has stopped until it is rebuilt, resumed or renamed. */
    public boolean needsOperator() {
        return !failure.isEmpty() && notes().standing().needsOperator();
    }

    /** Whether it loads the state, is about to start again, or has yet to compare its target with the feed. */
    public boolean isLoading() {
        return wanted > generation || (!needsOperator() && (loaded >= 0 || notes().standing() != Standing.FOLLOWING));
    }

    /** Whether it has work to do, given the end of the feed. */
    public boolean isBehind(long end) {
        return count != end || isLoading() || !failure.isEmpty();
    }
}
