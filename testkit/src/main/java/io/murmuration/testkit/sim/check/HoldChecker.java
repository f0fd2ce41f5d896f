package io.murmuration.testkit.sim.check;

import io.murmuration.Delivery;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a group does no work between a hold that an operator has seen confirmed and the next release. Not
 * thread-safe.
 */
public final class HoldChecker {
    private final Map<UUID, History> histories = new HashMap<>();
    private final Set<UUID> handled = new HashSet<>();
    private BooleanSupplier rewritten = () -> false;

    /** What one group id has committed, by index. */
    private static final class History {
        final Set<Long> firings = new HashSet<>();
        final NavigableMap<Long, Long> termsOfHolds = new TreeMap<>();
        final Map<HeldWork, Kind> kinds = new EnumMap<>(HeldWork.class);

        Kind of(HeldWork work) {
            return kinds.computeIfAbsent(work, absent -> new Kind());
        }
    }

    private static final class Kind {
        final NavigableSet<Long> releases = new TreeSet<>();
        final NavigableSet<Long> confirmations = new TreeSet<>();

        /** The entries that have fired a timer or logged the result of a handler. */
        final NavigableSet<Long> done = new TreeSet<>();

        /** Returns the index of a confirmation that is in force at an entry, or null. */
        @Nullable
        Long heldAt(long index) {
            Long confirmed = confirmations.lower(index);
            Long released = releases.lower(index);
            return confirmed != null && (released == null || released < confirmed) ? confirmed : null;
        }
    }

    /** Ends the checks once committed entries may have been lost. */
    public void unless(BooleanSupplier lost) {
        rewritten = lost;
    }

    private History historyOf(SimNode node) {
        return histories.computeIfAbsent(Objects.requireNonNull(node.groupId()), absent -> new History());
    }

    void committed(SimNode node, List<Entry> entries) {
        History history = historyOf(node);
        for (Entry entry : entries) {
            Payload payload = entry.payload().unevaluated();
            SystemCommand command =
                    payload instanceof Payload.Proposed proposed ? SystemCommand.of(proposed.command()) : null;
            if (command != null && command.kind() == SystemCommand.Kind.HOLD) {
                history.termsOfHolds.put(entry.index(), entry.term());
            } else if (command != null && command.kind() == SystemCommand.Kind.RELEASE) {
                HeldWork.parse(command.target())
                        .forEach(work -> history.of(work).releases.add(entry.index()));
            } else if (payload instanceof Payload.Tick || payload instanceof Payload.Resume) {
                history.firings.add(entry.index());
            } else if (payload instanceof Payload.EffectCompleted completed && handled.contains(completed.id())) {
                done(history, HeldWork.EFFECTS, entry.index());
            }
        }
    }

    /** The timers of the framework are not held. */
    public void folded(SimNode node, Command<?> command, Meta meta) {
        boolean ofFramework = command instanceof Maintenance
                || RequestOrAnswer.in(command) != null
                || node.group().releases().stream()
                        .anyMatch(release -> command.equals(release.options().upgrade()));
        if (!ofFramework && node.groupId() != null && historyOf(node).firings.contains(meta.index())) {
            node.environment().checked(() -> done(historyOf(node), HeldWork.TIMERS, meta.index()));
        }
    }

    private void done(History history, HeldWork work, long index) {
        history.of(work).done.add(index);
        require(history.of(work).heldAt(index), "The entry " + index + " belongs to " + work.word());
    }

    /** A leader that was paused, and replaced before the hold, cannot know of it. */
    void delivers(SimNode node, Object effect, Delivery delivery) {
        if (effect instanceof Command<?>) {
            return;
        }
        handled.add(delivery.id());
        History history = historyOf(node);
        Long confirmed = history.of(HeldWork.EFFECTS).heldAt(Long.MAX_VALUE);
        Map.Entry<Long, Long> hold = confirmed == null ? null : history.termsOfHolds.floorEntry(confirmed);
        if (hold != null && Objects.requireNonNull(node.machine()).applied().term() >= hold.getValue()) {
            require(confirmed, node.label() + " delivers " + effect);
        }
    }

    /** A projection starts to write or reset its target. */
    public void projects() {
        if (histories.size() == 1) {
            histories
                    .values()
                    .forEach(history ->
                            require(history.of(HeldWork.PROJECTIONS).heldAt(Long.MAX_VALUE), "A projection writes"));
        }
    }

    /** An operator has learned that the work is held as of an index. The answer does not name its group's id. */
    public void confirmed(Set<HeldWork> work, long index) {
        if (histories.size() == 1) {
            History history = histories.values().iterator().next();
            for (HeldWork each : EnumSet.copyOf(work)) {
                history.of(each).confirmations.add(index);
                List.copyOf(history.of(each).done.tailSet(index, false)).forEach(later -> done(history, each, later));
            }
        }
    }

    private void require(@Nullable Long confirmed, String what) {
        if (confirmed != null && !rewritten.getAsBoolean()) {
            throw Invariant.WORK_HELD.violatedBy(what + ", although a hold was confirmed at index " + confirmed + ".");
        }
    }
}
