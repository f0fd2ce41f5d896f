package io.murmuration.examples.bank.demo;

import io.murmuration.ReplicaRole;
import io.murmuration.examples.bank.client.Books;
import io.murmuration.examples.bank.client.NodeView;
import io.murmuration.examples.bank.fleet.Fleet;
import io.murmuration.examples.bank.fleet.NodeSpec;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node that lost its disk reports this and does not vote, even when its vote would complete a quorum. A
 * wiped node that voted again could elect a leader that lacks entries that the node had acknowledged.
 */
final class LostDisk {
    private static final Duration START_WITHIN = Duration.ofSeconds(60);
    private static final Duration REPORT_WITHIN = Duration.ofSeconds(30);
    private static final Duration LEADER_WITHIN = Duration.ofSeconds(30);
    private static final Duration VIEW_WITHIN = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /** At least three election rounds at the default timeout of 500 ms. */
    private static final Duration ROUNDS = Duration.ofSeconds(3);

    /** Receives the steps and the results of the checks. */
    interface Listener {
        /**
         * Reports a step.
         *
         * @param what a sentence
         */
        void say(String what);

        /**
         * Reports a check.
         *
         * @param what the expected condition
         * @param problems the violations, as sentences
         */
        void holds(String what, List<String> problems);
    }

    private final Fleet fleet;
    private final Listener listener;

    LostDisk(Fleet fleet, Listener listener) {
        this.fleet = fleet;
        this.listener = listener;
    }

    /**
     * Wipes a follower. Then kills the leader and enough other nodes that a quorum would need the wiped node's vote,
     * and restarts them.
     *
     * @throws InterruptedException if the thread is interrupted
     */
    void run() throws InterruptedException {
        List<String> all = leaderFirst();
        String lost = all.get(all.size() - 1);
        fleet.kill(lost);
        fleet.wipe(lost);
        fleet.start(lost);
        fleet.awaitReady(lost, START_WITHIN);
        listener.say("Wiped the disk of " + lost + " and restarted it.");
        NodeView view = awaitWaiting(lost);
        listener.say("  " + lost + " says: " + (view == null ? "nothing" : view.why()));
        listener.holds(lost + " reports its lost disk and does not vote", refusal(lost, view));

        int minority = fleet.nodes().size() / 2;
        // The leader may have changed during the restart. If it survived, it would look as if it had just been elected.
        List<String> voters =
                leaderFirst().stream().filter(id -> !id.equals(lost)).toList();
        List<String> stopped = voters.subList(0, voters.size() - minority);
        List<String> left = voters.subList(stopped.size(), voters.size());
        stopped.forEach(fleet::kill);
        listener.say("Killed " + String.join(" and ", stopped) + ": a leader needs " + (minority + 1) + " votes of "
                + fleet.nodes().size() + ", and only " + String.join(" and ", left) + " can vote.");
        listener.holds(lost + " withholds the deciding vote: no leader is elected", led(left, lost));
        stopped.forEach(fleet::start);
        for (String node : stopped) {
            fleet.awaitReady(node, START_WITHIN);
        }
        Optional<String> next = Books.awaitLeader(fleet.urls(), LEADER_WITHIN);
        listener.holds(
                "with " + String.join(" and ", stopped) + " back, " + next.orElse("nobody") + " is the leader",
                next.isPresent() ? List.of() : List.of("No leader within " + LEADER_WITHIN.toSeconds() + " s."));
    }

    private List<String> leaderFirst() throws InterruptedException {
        Optional<String> leader = Books.awaitLeader(fleet.urls(), LEADER_WITHIN);
        return Stream.concat(leader.stream(), fleet.nodes().stream().map(NodeSpec::id))
                .distinct()
                .toList();
    }

    private @Nullable NodeView awaitWaiting(String lost) throws InterruptedException {
        long deadline = System.nanoTime() + REPORT_WITHIN.toNanos();
        @Nullable NodeView last = null;
        while (System.nanoTime() < deadline && (last == null || last.replicaRole() != ReplicaRole.WAITING)) {
            last = NodeView.of(fleet.node(lost).url(), VIEW_WITHIN).orElse(last);
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        return last;
    }

    /** Returns the ways in which the wiped node fails to refuse participation. */
    static List<String> refusal(String lost, @Nullable NodeView view) {
        if (view == null) {
            return List.of(lost + " does not respond.");
        }
        List<String> problems = new ArrayList<>();
        if (view.replicaRole() != ReplicaRole.WAITING) {
            problems.add(lost + " participates as " + view.role() + ", although it lost its disk.");
        }
        if (view.number("term") != 0) {
            problems.add(lost + " participates in term " + view.number("term") + ", although it lost its disk.");
        }
        if (!view.why().contains("It never votes under its old identity")) {
            problems.add(lost + " does not report that it never votes under its old identity.");
        }
        return Collections.unmodifiableList(problems);
    }

    private List<String> led(List<String> left, String lost) throws InterruptedException {
        List<URI> asked = Stream.concat(left.stream(), Stream.of(lost))
                .map(id -> fleet.node(id).url())
                .toList();
        Optional<String> leader = Books.awaitLeader(asked, ROUNDS);
        List<String> problems = new ArrayList<>();
        leader.ifPresent(id -> problems.add(id + " became leader without a majority."));
        problems.addAll(
                refusal(lost, NodeView.of(fleet.node(lost).url(), VIEW_WITHIN).orElse(null)));
        return problems;
    }
}
