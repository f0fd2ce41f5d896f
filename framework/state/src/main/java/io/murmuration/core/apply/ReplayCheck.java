package io.murmuration.core.apply;

import io.murmuration.core.model.StoreRecord.ResultsNoted;
import io.murmuration.core.model.StoreRecord.StateNoted;
import io.murmuration.core.model.hash.ValueDigests;
import io.murmuration.core.model.hash.ValueDigests.Form;
import io.murmuration.core.model.storage.NotedResults;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.spi.Relayed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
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
    private static final Comparator<StateNoted> BY_INDEX = Comparator.comparingLong(StateNoted::index);

    private final String group;
    private final ValueDigests digests;
    private final List<ReplayOverride> overrides;
    private final long last;

    /** Linked, so that it frees its memory as the replay proceeds. */
    @SuppressWarnings("JdkObsolete")
    private final Queue<ResultsNoted> ranges = new LinkedList<>();

    /** The latest hash of the state, and the latest under this build's types. */
    private final List<StateNoted> states = new ArrayList<>();

    /** The form of each shape, as the ranges up to the current one have described them. */
    private final Map<Long, Form> described = new HashMap<>();

    /** The forms of the current range, by the first of their parts. */
    private final Map<Long, Form> current = new HashMap<>();

    /** The labels of the values whose digests differ, or may differ, only because their types have changed. */
    private final Set<String> skipped = new TreeSet<>();

    /** The types of the commands in the current range, for the message. */
    private final Set<Class<?>> commands = new LinkedHashSet<>();

    private long start;
    private long folds;
    private long compared;

    private boolean overridden;

    ReplayCheck(String group, ValueDigests digests, NotedResults noted, List<ReplayOverride> overrides, long start) {
        this.group = group;
        this.digests = digests;
        this.overrides = overrides;
        this.last = noted.last();
        ranges.addAll(noted.ranges());
        noted.states().stream()
                .filter(each -> digests.withShape(each.shape()) != null)
                .max(BY_INDEX)
                .ifPresent(states::add);
        noted.states().stream()
                .max(BY_INDEX)
                .filter(latest -> states.stream().allMatch(own -> own.index() < latest.index()))
                .ifPresent(states::add);
        startAt(start);
    }

    /** The state is that of a snapshot. A range that it overlaps cannot be computed again. */
    void startAt(long index) {
        start = index;
        while (!ranges.isEmpty() && ranges.element().first() <= index) {
            learn(ranges.remove());
        }
        beginRange();
        states.removeIf(state -> state.index() <= index);
        commands.clear();
    }

    private void learn(ResultsNoted range) {
        range.parts()
                .forEach((shape, parts) -> described.compute(shape, (any, earlier) -> digests.asNoted(shape, parts)));
    }

    private void beginRange() {
        current.clear();
        ResultsNoted range = ranges.peek();
        if (range != null) {
            learn(range);
            range.values().keySet().stream()
                    .map(described::get)
                    .filter(Objects::nonNull)
                    .forEach(form -> current.put(form.parts().get(0), form));
        }
    }

    /** The form in which the current range has hashed the values of one of this build's. */
    Form asNoted(Form own) {
        return current.isEmpty() ? own : current.getOrDefault(own.parts().get(0), own);
    }

    /** The last index that has a noted result. */
    long last() {
        return last;
    }

    void folded(Object command) {
        folds++;
        Object own = command instanceof Relayed<?> carrier ? Objects.requireNonNull(carrier.command()) : command;
        own = own instanceof RequestOrAnswer<?> request ? request.command() : own;
        commands.add(own instanceof Enum<?> constant ? constant.getDeclaringClass() : own.getClass());
    }

    /** Compares what ends at an index that has just been applied. Returns why the replica must stop, or null. */
    @Nullable
    Diverged applied(long index, ResultSums sums, Object state) {
        ResultsNoted noted = ranges.peek();
        if (noted != null && noted.first() <= index && index < noted.last()) {
            return stateAt(index, state);
        }
        Diverged changed = null;
        if (noted != null && index == noted.last()) {
            ranges.remove();
            compared += folds;
            String what = difference(noted, sums.take(noted.first(), index));
            changed = what == null ? null : changed(noted.first(), index, what + commandNames());
            beginRange();
        }
        sums.clear();
        folds = 0;
        commands.clear();
        return changed != null ? changed : stateAt(index, state);
    }

    private @Nullable String difference(ResultsNoted noted, ResultsNoted replayed) {
        if (noted.decisions() != replayed.decisions()) {
            return "which commands are rejected, or which timers, effects, sent commands and index entries they have";
        }
        Set<String> differing = new TreeSet<>();
        noted.values().forEach((shape, digest) -> {
            Form form = described.containsKey(shape) ? described.get(shape) : digests.withShape(shape);
            if (form == null) {
                // An added constant or empty field changes the shape, but not the digest.
                if (!replayed.values().containsValue(digest)) {
                    skipped.add("some replies, actions or entities");
                }
            } else if (!digest.equals(replayed.values().get(shape))) {
                (form.isConclusive() ? differing : skipped).add(form.label());
            }
        });
        return differing.isEmpty() ? null : String.join(" and ", differing);
    }

    private @Nullable Diverged stateAt(long index, Object state) {
        if (states.isEmpty() || states.get(0).index() != index) {
            return null;
        }
        StateNoted noted = states.remove(0);
        Form form = digests.asNoted(noted.shape(), noted.parts());
        Form used = form == null ? digests.ofState() : form;
        OptionalLong hash = used == null ? OptionalLong.empty() : digests.hashState(used, state, () -> false);
        if (hash.equals(OptionalLong.of(noted.hash()))) {
            return null;
        }
        if (hash.isPresent() && form != null && form.isConclusive()) {
            String hint = form.isMigrated() ? ", which can also come from an edited migration" : "";
            return changed(start + 1, index, "the state after them" + hint);
        }
        skipped.add("the state");
        return null;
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
                        + " change under a new machine version. If those first results were wrong, and all members"
                        + " now fold alike, copy another member's state with " + Remedy.command("reseed", group)
                        + ". To accept that acknowledged results"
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
        return !skipped.isEmpty();
    }

    String whatWasSkipped() {
        return "The replay check has skipped " + String.join(" and ", skipped) + " up to index " + last
                + ", because their types or the JDK have changed. If this release also changes a fold, it may have"
                + " rewritten them, so roll it back. Otherwise take a snapshot, which ends this notice.";
    }

    /** Whether an override has hidden a difference. */
    boolean overridden() {
        return overridden;
    }
}
