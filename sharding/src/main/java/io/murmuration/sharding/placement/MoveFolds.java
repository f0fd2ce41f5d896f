package io.murmuration.sharding.placement;

import io.murmuration.machine.Applied;
import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.placement.PlacementCommand.ConfirmMove;
import io.murmuration.sharding.placement.PlacementCommand.MoveRequested;
import io.murmuration.sharding.placement.PlacementCommand.MoveTimeout;
import io.murmuration.sharding.placement.PlacementCommand.Outcome;
import io.murmuration.sharding.placement.PlacementCommand.Proposal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The folds that take a move from its start to its end. A move always has either its timer or one effect pending, so it
 * cannot be forgotten. Giving up is always safe: if the request still takes effect, the leader reports the result.
 */
final class MoveFolds {
    /** How long a move waits for a report: that its target runs a replica, or that shows its result. */
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(30);

    /** Frees the limits from a move whose group neither completes nor declines it. */
    private static final Duration MOVE_TIMEOUT = Duration.ofMinutes(30);

    private static final int BACKOFF_DOUBLINGS_MAX = 6;

    private MoveFolds() {}

    /** The key of a group's timer and effects. */
    static String key(int shard) {
        return shard == PlacementMap.PLACEMENT ? "placement" : "shard-" + shard;
    }

    /** The move also adds {@code further} voters. The group's leader waits for their replicas to start. */
    static Move start(MapEditor map, Proposal proposal, List<String> further) {
        ShardEntry shard = map.shard(proposal.shard());
        List<String> voters = new ArrayList<>(shard.voters());
        if (proposal.kind() == MoveKind.REPLICA) {
            voters.remove(proposal.from());
            if (proposal.to() != null) {
                voters.add(proposal.to());
            }
        }
        voters.addAll(further);
        Move move = new Move(
                map.meta.index(), proposal.kind(), proposal.from(), proposal.to(), voters, map.meta.time(), false);
        map.put(shard.withMove(move, shard.failure()));
        map.schedule(key(shard.number()), REPORT_TIMEOUT, new MoveTimeout(shard.number()));
        advance(map, shard.number());
        return move;
    }

    static void configurationChanged(MapEditor map, int number, @Nullable ReportedConfiguration before) {
        advance(map, number);
        ShardEntry shard = map.shard(number);
        Move move = shard.move();
        if (move != null
                && before != null
                && !shard.voters().equals(before.voters())
                && !shard.voters().equals(move.voters())) {
            end(map, shard); // An operator has changed the members, so the move must be planned again.
        }
    }

    /** Ends a move whose result is reported, or requests one whose target has become ready. */
    static void advance(MapEditor map, int number) {
        ShardEntry shard = map.shard(number);
        Move move = shard.move();
        ReportedConfiguration known = shard.configuration();
        if (move == null || known == null) {
            return;
        }
        boolean complete = switch (move.kind()) {
            case REPLICA ->
                known.voters().equals(move.voters()) && known.learners().isEmpty();
            case REPAIR -> shard.lost().stream().noneMatch(node -> node.equals(move.to()));
            case LEADER -> known.leader().equals(move.to());
        };
        String to = move.to();
        if (complete) {
            if (move.kind() == MoveKind.LEADER) {
                map.leaderMoves++;
            } else {
                map.replicaMoves++;
            }
            end(map, shard);
        } else if (!move.requested() && (to == null || shard.holders().contains(to))) {
            map.put(shard.withMove(move.asRequested(), shard.failure()));
            map.cancel(key(number));
            request(map, number, move.asRequested());
        }
    }

    private static void request(MapEditor map, int shard, Move move) {
        map.emit(key(shard), new PlacementEffect.RequestMove(Objects.requireNonNull(map.identity), shard, move));
    }

    static Applied<PlacementMap, Boolean> confirm(MapEditor map, ConfirmMove confirm) {
        Move move = map.shard(confirm.shard()).move();
        return map.reply(move != null && move.id() == confirm.id());
    }

    static Applied<PlacementMap, Void> requested(MapEditor map, MoveRequested result) {
        ShardEntry shard = map.shard(result.shard());
        Move move = shard.move();
        if (move == null || move.id() != result.id()) {
            return map.done();
        }
        if (result.outcome() == Outcome.DONE) {
            map.schedule(key(shard.number()), REPORT_TIMEOUT, new MoveTimeout(shard.number()));
        } else if (result.outcome() == Outcome.UNKNOWN && mayComplete(map, shard, move)) {
            request(map, shard.number(), move);
        } else {
            fail(map, shard, result.message());
        }
        return map.done();
    }

    /** A new replica may need many attempts' time to fetch a large state. */
    private static boolean mayComplete(MapEditor editor, ShardEntry shard, Move move) {
        PlacementMap map = editor.map();
        long healthy = shard.voters().stream()
                .filter(voter -> map.isAlive(voter) && !shard.lost().contains(voter))
                .count();
        return move.kind() != MoveKind.LEADER
                && (move.to() == null || map.isAlive(move.to()))
                && 2 * healthy > shard.voters().size()
                && editor.meta.time().isBefore(move.started().plus(MOVE_TIMEOUT));
    }

    static Applied<PlacementMap, Void> timeout(MapEditor map, MoveTimeout timeout) {
        ShardEntry shard = map.shard(timeout.shard());
        Move move = shard.move();
        ShardEntry.Failure failure = shard.failure();
        if (move != null) {
            String missing = move.requested() ? "No report showed the result" : move.to() + " did not start a replica";
            fail(map, shard, missing + " within " + REPORT_TIMEOUT.toSeconds() + " s. Read the nodes' logs.");
        } else if (failure != null) {
            String avoid = failure.backingOff() ? failure.avoid() : null;
            map.put(shard.withMove(null, new ShardEntry.Failure(failure.message(), failure.count(), false, avoid)));
            if (avoid != null) {
                map.schedule(key(shard.number()), backoff(failure.count() + 1), timeout);
            }
        }
        return map.done();
    }

    /** A move that was requested survives a short absence of its target; its group decides when to drop the learner. */
    static void targetIsAway(MapEditor map, String node, boolean dead) {
        for (ShardEntry shard : map.map().shards().values()) {
            Move move = shard.move();
            if (move != null && node.equals(move.to()) && (dead || !move.requested())) {
                fail(map, shard, "The target " + node + " became unreachable.");
            }
        }
    }

    static void end(MapEditor map, ShardEntry shard) {
        map.put(shard.withMove(null, null));
        map.cancel(key(shard.number()));
    }

    private static void fail(MapEditor map, ShardEntry shard, String message) {
        Move move = Objects.requireNonNull(shard.move());
        int count = shard.failure() == null ? 1 : shard.failure().count() + 1;
        String avoid = move.kind() == MoveKind.REPLICA ? move.to() : null;
        map.put(shard.withMove(null, new ShardEntry.Failure(message, count, true, avoid)));
        map.schedule(key(shard.number()), backoff(count), new MoveTimeout(shard.number()));
    }

    private static Duration backoff(int failures) {
        return Duration.ofSeconds(1L << Math.min(failures - 1, BACKOFF_DOUBLINGS_MAX));
    }
}
