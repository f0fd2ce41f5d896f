package io.murmuration.testkit.sim.shards;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.LaterEffects;
import io.murmuration.data.archive.LaterEffects.Found;
import io.murmuration.data.archive.LaterEffects.Outcome;
import io.murmuration.data.archive.LogReplay;
import io.murmuration.data.archive.Origins;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.spi.Relayed;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.shards.ArchiveCounts.Counted;
import io.murmuration.testkit.sim.shards.Receipts.Receipt;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Lists the effects after a cut as {@code restore --until} does, and compares them with what receivers have seen. */
record OutcomeListChecker(
        ServiceSimulation simulation,
        CommittedLogs logs,
        Restorer restorer,
        List<Integer> shards,
        ArchiveCounts counts) {

    /** After a rollback, a group has several histories, and its receivers cannot tell them apart. */
    void check(Cut cut) throws IOException {
        boolean forked = simulation.profile().has(Fault.RESTORE_FROM_COPY)
                && simulation.checker().wasRewrittenAlone(simulation.engine().now());
        for (int log = 0;
                log < shards.size() && !forked && !simulation.receipts().all.isEmpty();
                log++) {
            check(cut, log);
        }
    }

    private void check(Cut cut, int log) throws IOException {
        UUID group = cut.interval().timeline().logs().get(log).groupId();
        long start = cut.indices().get(log);
        Map<UUID, Found> listed = new LinkedHashMap<>();
        try (LogReplay replay = restorer.open(cut, log, shards.get(log))) {
            replay.applyUntil(start, entry -> {});
            LaterEffects later = new LaterEffects(
                    replay, true, new Origins(), value -> decoded(value) instanceof Relayed<?>, found -> {
                        if (listed.put(found.effect().id(), found) != null) {
                            throw Invariant.LISTED_OUTCOMES.violatedBy(found + " is listed twice.");
                        }
                    });
            later.run(entry -> {});
            long end = replay.state().applied().index();
            counts.addIf(later.isHeld(HeldWork.EFFECTS), Counted.HELD_LISTS);
            // The service may have been released after the archive's end.
            long until = later.isHeld(HeldWork.EFFECTS)
                    ? logs.at(group, end).stream()
                            .mapToLong(each -> each.at)
                            .min()
                            .orElse(0)
                    : Long.MAX_VALUE;
            Map<String, Long> removals = removalsIn(group);
            for (Receipt seen : simulation.receipts().all) {
                if (seen.group().equals(group)
                        && seen.at() <= until
                        && seen.delivery().index() <= end
                        && removals.getOrDefault(seen.delivery().id().toString(), Long.MAX_VALUE) > start
                        && !listed.containsKey(seen.delivery().id())) {
                    throw Invariant.LISTED_OUTCOMES.violatedBy(
                            "The list from index " + start + " to " + end + " lacks " + seen + ".");
                }
            }
            for (Found found : listed.values()) {
                long removed = removals.getOrDefault(found.effect().id().toString(), Long.MAX_VALUE);
                requireTrue(found, removed > start && removed <= end);
            }
        }
    }

    private void requireTrue(Found found, boolean removed) {
        Object effect = decoded(found.effect().value());
        if (!simulation.handles(Objects.requireNonNull(effect))) {
            return;
        }
        Object result = decoded(found.result());
        boolean returned = simulation.receipts().all.stream()
                .anyMatch(seen -> seen.delivery().id().equals(found.effect().id())
                        && seen.effect().equals(effect)
                        && Objects.equals(seen.result() instanceof Command<?> ? seen.result() : null, result));
        if (removed == (found.outcome() == Outcome.UNKNOWN) || (found.outcome() == Outcome.COMPLETED && !returned)) {
            throw Invariant.LISTED_OUTCOMES.violatedBy(effect + " is listed as " + found.outcome() + " with the result "
                    + result + ". Its receiver has returned that: " + returned + ". The log removes it: " + removed
                    + ".");
        }
        counts.add(found.outcome() == Outcome.UNKNOWN ? Counted.UNKNOWN_OUTCOMES : Counted.OUTCOMES);
    }

    /** By the id of an effect, the first index that has completed or discarded it. */
    private Map<String, Long> removalsIn(UUID group) {
        Map<String, Long> removals = new HashMap<>();
        for (Entry entry : logs.of(group)) {
            Payload payload = entry.payload().unevaluated();
            if (payload instanceof Payload.Aborted aborted) {
                payload = aborted.original();
            } else if (payload instanceof Payload.Held held) {
                payload = held.original();
            }
            SystemCommand command = payload instanceof Payload.Proposed proposed
                    ? SystemCommand.of(SourcedCommand.unwrap(proposed.command()))
                    : null;
            if (payload instanceof Payload.EffectCompleted completed) {
                removals.merge(completed.id().toString(), entry.index(), Math::min);
            } else if (command != null && command.kind() == SystemCommand.Kind.DISCARD_EFFECT) {
                removals.merge(command.target(), entry.index(), Math::min);
            }
        }
        return removals;
    }

    private @Nullable Object decoded(@Nullable Encoded value) {
        SimCodec codec = simulation.groups().get(1).group().codec();
        return value == null ? null : codec.decode(value);
    }
}
