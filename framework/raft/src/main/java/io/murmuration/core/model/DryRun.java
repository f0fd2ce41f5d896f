package io.murmuration.core.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader's Machine to fold entries that Log has not appended yet.
 *
 * @param number identifies the request within the term
 * @param entries the entries that would follow the end of the log; at least one
 * @param continues whether the log ends with the entries of the previous result
 * @param mayPrepend whether the result may ask for another entry first
 * @param voters what the other voters can read
 * @param disk how short of disk space the group is
 */
public record DryRun(
        long number, List<Entry> entries, boolean continues, boolean mayPrepend, VoterTypes voters, DiskShortage disk) {

    /** A request in a group that has enough disk space. */
    public DryRun(long number, List<Entry> entries, boolean continues, boolean mayPrepend, VoterTypes voters) {
        this(number, entries, continues, mayPrepend, voters, DiskShortage.NONE);
    }

    /** A request in a group whose voters run the same release. */
    public DryRun(long number, List<Entry> entries, boolean continues, boolean mayPrepend) {
        this(number, entries, continues, mayPrepend, VoterTypes.EQUAL);
    }
    /** A request whose entries have their final indices. */
    public DryRun(long number, List<Entry> entries, boolean continues) {
        this(number, entries, continues, false);
    }

    public DryRun {
        entries = List.copyOf(entries);
    }

    public DryRun under(DiskShortage shortage) {
        return shortage.equals(disk) ? this : new DryRun(number, entries, continues, mayPrepend, voters, shortage);
    }

    /** {@return the index of the end of the log} */
    public long previous() {
        return entries.get(0).index() - 1;
    }

    /** Creates the result for the first {@code count} entries. */
    public Result result(int count, Map<Long, Payload> replaced) {
        return new Result(entries.get(0).term(), number, count, replaced, null, null);
    }

    /** Creates the result that has folded nothing, because another entry must precede these. */
    public Result after(Payload first) {
        return new Result(entries.get(0).term(), number, 0, Map.of(), first, null);
    }

    /** Creates the result that leaves the entries in the queue, for one of these voters or for a later request. */
    public Result deferredTo(List<String> successors) {
        return new Result(entries.get(0).term(), number, 0, Map.of(), null, successors);
    }

    /**
     * The result of a dry run.
     *
     * @param count how many of the entries were folded and may be appended
     * @param replaced by index, the {@link Payload.Aborted} or {@link Payload.Held} to log in place of an entry
     * @param first the entry to put at the head of the queue if the count is 0, or null
     * @param successors null unless the entries are deferred; then the voters that should lead instead, if any
     */
    public record Result(
            long term,
            long number,
            int count,
            Map<Long, Payload> replaced,
            @Nullable Payload first,
            @Nullable List<String> successors) {
        /** Copies the map in its order, so that a trace prints it alike in every JVM. */
        public Result {
            replaced = replaced.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(replaced));
        }
    }
}
