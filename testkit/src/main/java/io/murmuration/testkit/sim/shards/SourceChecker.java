package io.murmuration.testkit.sim.shards;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.OmittedCommand;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.spi.Relayed;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.shards.TracedService.Asked;
import io.murmuration.testkit.sim.shards.TracedService.Parcel;
import io.murmuration.testkit.sim.shards.TracedService.Sending;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Compares the callers and dependencies in committed entries with what the commands themselves say. Not thread-safe.
 */
final class SourceChecker {
    /** A group's shard, and the index at which its log has ended when it first had a leader. */
    private record Start(int place, long index) {}

    private record Arrival(UUID effect, Source.Dependency entry) {}

    private final Map<UUID, Start> starts = new HashMap<>();
    private final Set<Arrival> arrivals = new HashSet<>();
    private final Set<UUID> arrivedEffects = new HashSet<>();

    void leads(SimNode node, EntryId last) {
        starts.putIfAbsent(Objects.requireNonNull(node.groupId()), new Start(node.place(), last.index()));
    }

    void committed(SimNode node, Entry entry, boolean forked) {
        UUID group = Objects.requireNonNull(node.groupId());

        Payload payload = entry.payload() instanceof Payload.Aborted aborted
                ? aborted.original()
                : entry.payload().unevaluated();
        if (payload instanceof Payload.EffectCompleted completed) {
            Source.Dependency receiver = completed.receiver();
            require(
                    receiver == null
                            ? forked || !arrivedEffects.contains(completed.id())
                            : arrivals.contains(new Arrival(completed.id(), receiver)),
                    node,
                    entry,
                    receiver);
        } else if (payload instanceof Payload.Proposed proposed && SystemCommand.of(proposed.command()) == null) {
            Source source = SourcedCommand.sourceOf(proposed.command());
            Encoded logged = KeyedCommand.commandOf(SourcedCommand.unwrap(proposed.command()));
            if (entry.payload() instanceof Payload.Aborted && OmittedCommand.isOmitted(logged)) {
                return;
            }
            Object command = node.group().codec().decode(logged);
            if (command instanceof Relayed<?> envelope && envelope.command() instanceof Parcel parcel) {
                Sending sending = parcel.sending();
                require(source == null ? forked : names(source, sending), node, entry, source);
                if (!(entry.payload() instanceof Payload.Aborted)) {
                    arrivals.add(new Arrival(sending.effect(), new Source.Dependency(group, entry.index())));
                    arrivedEffects.add(sending.effect());
                }
            } else {
                String caller = command instanceof Asked asked ? asked.caller() : null;
                require(
                        source == null
                                ? caller == null
                                : source instanceof Source.Caller named
                                        && named.name().equals(caller),
                        node,
                        entry,
                        source);
            }
        }
    }

    /** A restored or recovered group sends the pending commands of its predecessors under its own id. */
    private boolean names(Source source, Sending sending) {
        if (!(source instanceof Source.Dependency named) || named.index() != sending.index()) {
            return false;
        }
        Start sender = starts.get(sending.group());
        Start successor = starts.get(named.group());
        return named.group().equals(sending.group())
                || (sender != null
                        && successor != null
                        && successor.place() == sender.place()
                        && named.index() <= successor.index());
    }

    private static void require(boolean holds, SimNode node, Entry entry, @Nullable Source source) {
        if (!holds) {
            throw Invariant.TRUE_SOURCE.violatedBy(node.label() + " commits " + entry.id()
                    + (source == null ? " without its source." : " with the wrong source " + source + "."));
        }
    }
}
