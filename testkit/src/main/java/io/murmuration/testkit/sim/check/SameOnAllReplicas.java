package io.murmuration.testkit.sim.check;

import io.murmuration.core.apply.Sessions;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Snapshot;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reduces sessions and idempotency keys to what must be equal on all replicas. Among several releases, that is only the
 * kind of each reply, because its wording and so its eviction can differ.
 */
public final class SameOnAllReplicas {
    private SameOnAllReplicas() {}

    /** Reduces a table for its comparison with another. A node that is short of memory evicts replies by itself. */
    public static Sessions.Table of(Sessions.Table table, Sessions.Table other, SimNode node) {
        boolean oneRelease = node.group().releases().size() == 1;
        if (oneRelease && node.environment().memoryBytesMax() == Long.MAX_VALUE) {
            return table;
        }
        Set<Long> evicted = Stream.concat(table.open().stream(), other.open().stream())
                .flatMap(session -> session.outcomes().stream())
                .filter(outcome -> IdempotencyKeys.sizeOf(outcome.reply()) == 0)
                .map(Outcome::index)
                .collect(Collectors.toSet());
        List<Snapshot.Session> open = table.open().stream()
                .map(each -> new Snapshot.Session(
                        each.session(),
                        each.life(),
                        each.node(),
                        each.lowest(),
                        each.usedMillis(),
                        each.outcomes().stream()
                                .map(outcome -> oneRelease && !evicted.contains(outcome.index())
                                        ? outcome
                                        : new Outcome(outcome.sequence(), outcome.index(), kindOf(outcome.reply())))
                                .toList()))
                .toList();
        return new Sessions.Table(open, table.gone());
    }

    public static List<ManagedState.Key> of(List<ManagedState.Key> keys, SimGroup group) {
        return group.releases().size() == 1
                ? keys
                : keys.stream()
                        .map(key -> new ManagedState.Key(
                                key.key(), key.fingerprint(), key.index(), key.elapsedMillis(), kindOf(key.reply())))
                        .toList();
    }

    private static Reply kindOf(Reply reply) {
        if (reply instanceof Reply.Aborted aborted) {
            return new Reply.Aborted(aborted.cause(), "");
        }
        return reply instanceof Reply.Declined ? new Reply.Declined("") : Reply.Replied.VOID;
    }
}
