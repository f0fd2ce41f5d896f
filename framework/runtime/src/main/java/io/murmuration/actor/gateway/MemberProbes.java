package io.murmuration.actor.gateway;

import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.status.ReplicaCheck;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.MemberProbe;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other voters whether they are reachable and serve, and answers their questions. Only Gateways take part, so
 * a replica that is down answers too, and a quiescent group stays so. Not thread-safe.
 */
final class MemberProbes {
    /** With the time for a status, it stays below the timeout of a health check. */
    private static final long CHECK_NANOS = Duration.ofMillis(500).toNanos();

    /** Long enough to open a connection, because followers may not have needed one yet. */
    private static final long REACH_NANOS = Duration.ofMillis(1_500).toNanos();

    /** After this many T, a busy Machine counts as stuck, and a follower that gets no answers as cut off. */
    private static final int OVERDUE_TIMEOUTS = 10;

    /** A request of this node. */
    sealed interface Request extends GatewayMessage {}

    record Check(StatusReplies replies, boolean readsLocally, CompletableFuture<ReplicaCheck> answer)
            implements Request {}

    /** Asks for the other voters that answer. */
    record Reach(CompletableFuture<Set<String>> answer) implements Request {}

    private record Round(
            long began,
            List<String> asked,
            Map<String, MemberProbe> answers,
            CompletableFuture<Map<String, MemberProbe>> result) {}

    private final String node;
    private final long overdueNanos;
    private final GatewayDriver.Host host;
    private final IncompatibleReleases releases;

    /** By duration. Concurrent requests share a round, so there are at most two. */
    private final Map<Long, Round> rounds = new TreeMap<>();

    private List<String> voters = List.of();
    private String leader = "";

    /** Since the replica's start. One that keeps failing at the same entry has a state until it finds a leader. */
    private boolean hadLeader;

    /** Null while the replica is down. */
    private @Nullable MachineActivity machine;

    /** When the oldest question since the last answer is overdue. */
    private long answerDue = Deadline.NEVER;

    private long askedAt;

    MemberProbes(String node, Duration electionTimeout, GatewayDriver.Host host, IncompatibleReleases releases) {
        this.node = node;
        this.overdueNanos = OVERDUE_TIMEOUTS * electionTimeout.toNanos();
        this.host = host;
        this.releases = releases;
        this.askedAt = host.nanos() - overdueNanos;
    }

    /** The replica has started, or with null has stopped. */
    void replicaIs(@Nullable MachineActivity running) {
        machine = running;
        leader = "";
        hadLeader = false;
    }

    /** Follows the leader and the voters. A replica that stays down learns of the latter from its lookup. */
    void observe(GatewayMessage message) {
        if (message instanceof GatewayMessage.LeaderIs update && machine != null) {
            leader = Objects.requireNonNullElse(update.leader(), "");
            hadLeader |= !leader.isEmpty();
        } else if (message instanceof GatewayMessage.AskThese found) {
            votersAre(found.nodes());
        } else if (message instanceof GatewayMessage.ReplicaDown down && voters.isEmpty()) {
            votersAre(down.voters());
        }
    }

    void votersAre(List<String> nodes) {
        voters = nodes.isEmpty() ? voters : nodes;
    }

    void start(Request request) {
        if (request instanceof Check check) {
            check(check);
        } else {
            ask(REACH_NANOS)
                    .thenAccept(answers -> ((Reach) request).answer().complete(new TreeSet<>(answers.keySet())));
        }
    }

    private void check(Check check) {
        StatusReplies replies = check.replies();
        Status status = replies.status();
        if (status.replicaRole() == ReplicaRole.BOOTSTRAPPING && machine == null) {
            votersAre(status.members());
        }
        boolean intact = replies.isIntact() && (replies.machine() != null || isWorking(true));
        boolean led = intact && status.leader() != null && status.featureLevel() >= FeatureLevel.FLOOR;
        // A follower hears its leader even if nothing that it sends arrives. Its leader then ends the quiescence.
        boolean confirms = status.replicaRole() == ReplicaRole.FOLLOWER
                && !replies.contacts().quiescent();
        List<String> known = voters;
        Consumer<Map<String, MemberProbe>> finish = answers -> check.answer()
                .complete(new ReplicaCheck(
                        status, intact, led && !(confirms && isUnheard()), known, answers, check.readsLocally()));
        if (!led || (confirms && isUnheard())) {
            ask(CHECK_NANOS).thenAccept(finish);
            return;
        }
        finish.accept(Map.of());
        if (confirms && host.nanos() - askedAt >= overdueNanos / 2) {
            ask(CHECK_NANOS);
        }
    }

    private boolean isUnheard() {
        return Deadline.due(answerDue, host.nanos());
    }

    /** Whether the Machine has a state and is at most busy. {@code asked} says that a message is waiting for it. */
    private boolean isWorking(boolean asked) {
        MachineActivity running = machine;
        return running != null
                && running.sample().applied > 0
                && running.ongoingNanos(MachineActivity.Kind.WITHOUT_STATE) == 0
                && Stream.of(MachineActivity.Kind.values())
                        .filter(kind ->
                                asked || (kind != MachineActivity.Kind.IDLE && kind != MachineActivity.Kind.PAUSED))
                        .allMatch(kind -> running.ongoingNanos(kind) < overdueNanos);
    }

    private CompletionStage<Map<String, MemberProbe>> ask(long nanos) {
        Round running = rounds.get(nanos);
        List<String> others =
                voters.stream().filter(voter -> !voter.equals(node)).toList();
        if (running != null || others.isEmpty()) {
            return running != null ? running.result() : CompletableFuture.completedFuture(Map.of());
        }
        askedAt = host.nanos();
        answerDue = Deadline.earlier(answerDue, Deadline.after(askedAt, overdueNanos));
        Round round = new Round(askedAt, others, new TreeMap<>(), new CompletableFuture<>());
        rounds.put(nanos, round);
        host.postLater(nanos, new GatewayMessage.Task("end the probe of " + nanos + " ns", () -> end(round)));
        others.forEach(other -> send(other, new MemberProbe(round.began(), false, false, "")));
        return round.result();
    }

    private void end(Round round) {
        rounds.values().remove(round);
        round.result().complete(round.answers());
    }

    /** Returns whether the message was a probe. */
    boolean receive(Wire wire) {
        MemberProbe probe = MemberProbe.in(wire.body());
        if (probe != null && probe.isAnswer()) {
            answered(wire.from().node(), probe);
        } else if (probe != null) {
            boolean works = hadLeader && releases.own().isEmpty() && isWorking(false);
            send(wire.from().node(), new MemberProbe(probe.sentAt(), true, works, leader));
        }
        return probe != null;
    }

    private void answered(String from, MemberProbe answer) {
        answerDue = Deadline.NEVER;
        new TreeMap<>(rounds).forEach((nanos, round) -> {
            if (round.began() == answer.sentAt() && round.asked().contains(from)) {
                round.answers().put(from, answer);
                if (round.answers().size() == round.asked().size() || (nanos == CHECK_NANOS && answer.serves())) {
                    end(round);
                }
            }
        });
    }

    private void send(String to, MemberProbe probe) {
        ClientRpc message = probe.wrapped();
        host.send(Endpoint.GATEWAY, to, new Wire(null, new Peer(node, message.gatewayId()), message));
    }
}
