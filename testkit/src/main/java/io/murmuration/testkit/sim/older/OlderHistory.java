package io.murmuration.testkit.sim.older;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Generates logs that Raft can produce. A majority has a committed prefix of two terms, in which a client has retried a
 * command. The leader of term 2 has appended a tail that only a minority has. The others have then elected the leader
 * of term 3, which has appended another. The tails begin at the same index.
 */
final class OlderHistory {
    private static final int COMMANDS_MAX = 6;

    /** In the order of the given peers. The first is the leader of term 2, and the second that of terms 1 and 3. */
    final List<Member> members = new ArrayList<>();

    /** What a leader has known to be committed. Every later leader must have it. */
    final OlderLog known;

    /** All that every later leader must have. */
    final OlderLog committed;

    private final Supplier<Encoded> commands;
    private final SimRandom random;
    private final Peer removed;
    private long session;
    private long sequence;

    /** What one member has stored. */
    record Member(Peer peer, Ballot ballot, OlderLog log) {}

    /** @param peers at least three voters */
    OlderHistory(
            List<Peer> peers,
            OlderShape shape,
            boolean entities,
            long startMillis,
            Supplier<Encoded> commands,
            SimRandom random) {
        this.commands = commands;
        this.random = random;
        this.removed = peers.getFirst();
        this.known = prefix(
                new OlderLog(Members.voting(peers), startMillis, List.of(), List.of()), peers, shape.level(), entities);
        // A result needs a dry run, which only a leader at the floor can do.
        boolean takesCommands = !entities || shape.level() < FeatureLevel.LOGGED_RESULTS;
        OlderLog first = tail(known, shape.first(), takesCommands);
        OlderLog second = tail(known.ledBy(peers.get(1)), shape.second(), takesCommands);
        this.committed = shape.secondCommitted() ? second : known;

        Ballot forFirst = new Ballot(2, peers.get(0));
        Ballot forSecond = new Ballot(3, peers.get(1));
        int majority = peers.size() / 2 + 1;
        members.add(new Member(peers.get(0), forFirst, first));
        members.add(new Member(peers.get(1), forSecond, second));
        for (int at = 2; at < peers.size(); at++) {
            // The last members have elected the second leader, so their logs were not ahead of its own.
            if (at <= peers.size() - majority) {
                members.add(new Member(
                        peers.get(at), forFirst, first.upTo(random.nextInt(known.size(), first.size() + 1))));
            } else if (shape.secondCommitted()) {
                members.add(new Member(peers.get(at), forSecond, second));
            } else {
                boolean lags = at >= majority && shape.snapshots() < peers.size();
                members.add(new Member(
                        peers.get(at), forSecond, lags ? known.upTo(random.nextInt(1, known.size() + 1)) : known));
            }
        }
    }

    private OlderLog prefix(OlderLog empty, List<Peer> peers, int level, boolean entities) {
        int foldedAt = entities ? Math.min(level, FeatureLevel.CHECKED_REPLAY) : level;
        OlderLog log = activated(empty.ledBy(peers.get(1)), foldedAt);
        UUID gateway = random.uuid();
        log = log.with(new Payload.OpenSession(gateway, peers.getLast().node()));
        // From that level on, the number of a session includes a hash of its Gateway.
        session = log.size()
                + (foldedAt < FeatureLevel.SHARD_HISTORIES ? 0 : (1L + (gateway.hashCode() & 0xFFFFF)) << Integer.SIZE);
        log = withCommands(log);
        Payload retried = log.entries().getLast().payload();
        return activated(withCommands(log.ledBy(peers.get(0)).with(retried)), level);
    }

    private static OlderLog activated(OlderLog log, int level) {
        return level == log.members().featureLevel()
                ? log
                : log.with(log.members().withFeatureLevel(level));
    }

    private OlderLog withCommands(OlderLog log) {
        OlderLog longer = log;
        for (int left = random.nextInt(1, COMMANDS_MAX + 1); left > 0; left--) {
            longer = longer.with(new Payload.Proposed(session, ++sequence, 1, commands.get()));
        }
        return longer;
    }

    private OlderLog tail(OlderLog log, OlderShape.Ending ending, boolean takesCommands) {
        OlderLog longer =
                takesCommands ? withCommands(log) : log.with(new Payload.OpenSession(random.uuid(), removed.node()));
        Members before = log.members();
        return switch (ending) {
            case COMMAND -> longer;
            case JOINT ->
                longer.with(before.then(
                        before.voters().stream()
                                .filter(peer -> !peer.equals(removed))
                                .toList(),
                        before.voters(),
                        List.of()));
            case ACTIVATION -> activated(longer, random.nextInt(before.featureLevel(), FeatureLevel.FLOOR) + 1);
        };
    }
}
