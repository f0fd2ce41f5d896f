package io.murmuration.core.apply;

import io.murmuration.core.model.StoreRecord.ResultsNoted;
import io.murmuration.core.model.StoreRecord.StateNoted;
import io.murmuration.core.model.hash.ValueDigests;
import io.murmuration.core.model.storage.NotedResults;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.internal.Carrier;
import io.murmuration.machine.spi.Relayed;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares a replay with the results that this replica noted when it first applied the entries.
 * {@link DivergenceDetector} cannot find a changed fold once all members run it, because they agree on the rewritten
 * state. Not thread-safe.
 */
final class ReplayCheck {
    private final String group;
    private final ValueDigests digests;
    private final List<ReplayOverride> overrides;
    private final long last;

    /** Linked, so that it frees its memory as the replay proceeds. */
    @SuppressWarnings("JdkObsolete")
    private final Queue<ResultsNoted> ranges = new LinkedList<>();

    private @Nullable StateNoted state;

    /** The types of the commands in the current range, for the message. */
    private final Set<Class<?>> commands = new LinkedHashSet<>();

    private long start;
    private long folds;
    private long compared;
    private boolean typesChanged;
    private boolean overridden;

    ReplayCheck(String group, ValueDigests digests, NotedResults noted, List<ReplayOverride> overrides, long start) {
        this.group = group;
        this.digests = digests;
        this.overrides = overrides;
        this.last = noted.last();
        ranges.addAll(noted.ranges());
        for (StateNoted each : noted.states()) {
            state = digests.withShape(each.shape()) != null ? each : state;
        }
        typesChanged = state == null && noted.states().stream().anyMatch(each -> each.index() > start);
        startAt(start);
    }

    /** The state is that of a snapshot. A range that it overlaps cannot be computed again. */
    void startAt(long index) {
        start = index;
        ranges.removeIf(range -> range.first() <= index);
        state = state != null && state.index() > index ? state : null;
        commands.clear();
    }

    /** The last index that has a noted result. */
    long last() {
        return last;
    }

    void folded(Object command) {
        folds++;
        Object own = command instanceof Relayed<?> carrier ? Objects.requireNonNull(carrier.command()) : command;
        own = own instanceof Carrier<?> request ? request.command() : own;
        commands.add(own instanceof Enum<?> constant ? constant.getDeclaringClass() : own.getClass());
    }

    /** Compares what ends at an index that has just been applied. Returns why the replica must stop, or null. */
    @Nullable
    Diverged applied(long index, ResultSums sums, Object current) {
        ResultsNoted noted = ranges.peek();
        if (noted != null && noted.first() <= index && index < noted.last()) {
            return stateAt(index, current);
        }
        Diverged changed = null;
        if (noted != null && index == noted.last()) {
            ranges.remove();
            compared += folds;
            String what = difference(noted, sums.take(noted.first(), index));
            changed = what == null ? null : changed(noted.first(), index, what + commandNames());
        }
        sums.clear();
        folds = 0;
        commands.clear();
        return changed != null ? changed : stateAt(index, current);
    }

    private @Nullable String difference(ResultsNoted noted, ResultsNoted replayed) {
        if (noted.decisions() != replayed.decisions()) {
            return "which commands are rejected, or which timers, effects, sent commands and index entries they have";
        }
        Set<String> differing = new TreeSet<>();
        noted.values().forEach((shape, digest) -> {
            ValueDigests.Form form = digests.withShape(shape);
            if (form == null) {
                typesChanged = true;
            } else if (!digest.equals(replayed.values().get(shape))) {
                differing.add(form.label());
            }
        });
        return differing.isEmpty() ? null : String.join(" and ", differing);
    }

    private @Nullable Diverged stateAt(long index, Object current) {
        StateNoted noted = state;
        if (noted == null || noted.index() != index) {
            return null;
        }
        state = null;
        long hash = digests.hashState(current, () -> false).orElse(noted.hash());
        return hash == noted.hash() ? null : changed(start + 1, index, "the state after them");
    }

    private String commandNames() {
        return commands.isEmpty()
                ? ""
                : commands.stream().map(Class::getSimpleName).collect(Collectors.joining(", ", " (commands: ", ")"));
    }

    private @Nullable Diverged changed(long first, long index, String what) {
        if (overrides.stream().anyMatch(each -> each.covers(group, index))) {
            overridden = true;
            return null;
        }
        return Diverged.ofReplay(
                index,
                "Group " + group + ": replaying entries " + first + " to " + index + " gives other results than when"
                        + " they were first applied. The difference is in " + what + ". A fold has changed without a"
                        + " machine version, or is not deterministic, so this replica stops and keeps its data. Deploy"
                        + " the release that applied these entries, or one that keeps their behavior and makes the"
                        + " change under a new machine version. If another member is running with the right state, you"
                        + " can copy that with " + Remedy.command("reseed", group)
                        + " instead. To accept that acknowledged results"
                        + " change, restart with " + ReplayOverride.KEY + " = [\""
                        + new ReplayOverride(group, first, last) + "\"], and then run "
                        + Remedy.command("verify", group) + ".");
    }

    /** How many folds have been compared. */
    long compared() {
        return compared;
    }

    /** Whether values were skipped, because their types differ in this build. */
    boolean typesChanged() {
        return typesChanged;
    }

    /** Whether an override has hidden a difference. */
    boolean overridden() {
        return overridden;
    }
}
