package io.murmuration.examples.bank.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.examples.bank.cli.Console;
import io.murmuration.examples.bank.client.BankClient;
import io.murmuration.examples.bank.client.Books;
import io.murmuration.examples.bank.client.Call;
import io.murmuration.examples.bank.client.NodeView;
import io.murmuration.examples.bank.client.Placements;
import io.murmuration.examples.bank.client.Reply;
import io.murmuration.examples.bank.fleet.Fleet;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.fleet.NodeSpec;
import io.murmuration.examples.bank.fleet.ProcessRef;
import io.murmuration.sharding.Placement;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Grows a sharded bank from three nodes to five under load, kills a node in the middle of a move, and drains another.
 * It then checks every payment, every account and the placement.
 */
public final class ShardedDemo {
    /** Five JVMs share one machine, so a node that is merely slow must not lose its leaderships. */
    public static final List<String> NODE_OPTIONS = List.of("-Dmurmuration.election-timeout=1s");

    private static final String DRAINED = "n2";
    private static final int PAYMENTS_BETWEEN_STEPS = 50;
    private static final int PAUSED_TRANSFERS = 40;
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SLICES_WITHIN = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Fleet fleet;
    private final Report report;
    private final Operator operator;
    private final BankClient client;
    private final Traffic traffic;
    private final Duration stepWithin;
    private Set<String> shownMoves = Set.of();

    /**
     * Creates the demo.
     *
     * @param fleet five nodes of a sharded bank, not started yet
     * @param console receives progress messages
     */
    public ShardedDemo(Fleet fleet, Console console) {
        this.fleet = fleet;
        this.report = new Report(console);
        this.operator = new Operator(fleet);
        this.client = new BankClient(fleet.urls(), ATTEMPT_TIMEOUT);
        this.traffic = new Traffic(client);
        this.stepWithin = Duration.ofMinutes(5).plusSeconds(5L * fleet.shards());
    }

    /**
     * Runs the demo.
     *
     * @return the failures, as sentences; empty if all checks passed
     * @throws IOException if the {@code murmuration} command cannot be run
     * @throws InterruptedException if the thread is interrupted
     */
    public List<String> run() throws IOException, InterruptedException {
        try (client;
                traffic;
                operator) {
            report.say("Starting n1, n2 and n3 with " + fleet.shards() + " shards, each node in its own process.");
            List<String> first = List.of("n1", "n2", "n3");
            first.forEach(fleet::start);
            first.forEach(id -> fleet.awaitReady(id, stepWithin));
            awaitBalance(first, Set.of());
            report.say("Opened and funded " + traffic.openAccounts() + " accounts. The load begins.");
            traffic.start();
            awaitPayments();

            report.say("Starting n4 and n5, which take their share of the replicas.");
            fleet.startAll();
            boolean killed =
                    killDuringAMove(map -> map.nodes().size() == fleet.nodes().size() && map.balanced());
            awaitBalance(all(), Set.of());

            report.say("Draining " + DRAINED + " with \"murmuration drain\".");
            operator.startDrain(DRAINED, stepWithin);
            if (!killed && !killDuringAMove(map -> !operator.isDraining())) {
                throw new FleetException("All moves ended before a node could be killed; use more --shards.");
            }
            await(
                    "the drain",
                    () -> placement().isEmpty() || operator.isDraining() ? List.of("It is running.") : List.of());
            report.holds("\"murmuration drain\" succeeded", operator.drainProblems());
            awaitPayments();

            int unanswered = traffic.stop();
            report.say("The load has ended after " + traffic.answered() + " payments. " + unanswered
                    + " had timed out, and were repeated under their ids.");
            checkInFlight();
            checkSettled();
            awaitBalance(all(), Set.of(DRAINED));
        }
        return report.failures();
    }

    /** Kills and restarts the target of a move. Returns false if no move was caught before {@code over} held. */
    private boolean killDuringAMove(Predicate<Placement> over) throws InterruptedException {
        long deadline = System.nanoTime() + stepWithin.toNanos();
        while (System.nanoTime() < deadline) {
            Optional<Placement> map = placement();
            if (map.filter(over).isPresent()) {
                return false;
            }
            for (Placement.Move move : map.map(Placement::moves).orElse(List.of())) {
                boolean ofAShard = move.kind() == Placement.MoveKind.REPLICA
                        && !move.group().endsWith("-placement");
                if (ofAShard && move.to() != null && killTarget(move, move.to())) {
                    return true;
                }
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        throw new FleetException("No move was seen within " + stepWithin.toSeconds() + " s; see the nodes' logs.");
    }

    private boolean killTarget(Placement.Move move, String victim) throws InterruptedException {
        List<String> others = all().stream().filter(id -> !id.equals(victim)).toList();
        if (!freezeHalfWay(move, victim, others)) {
            return false;
        }
        fleet.kill(victim);
        report.say("Killed " + victim + " (SIGKILL) while it received " + move.group() + ".");
        Optional<String> evidence = new PlacementCheck(views(others)).underWay(move);
        report.say(evidence.map(members -> "  The move is half done: " + members + ".")
                .orElse("  The move had just ended, so the demo waits for another."));
        awaitPayments();
        report.say("The bank kept serving without " + victim + ". Restarting it.");
        fleet.start(victim);
        fleet.awaitReady(victim, stepWithin);
        return evidence.isPresent();
    }

    /** A small shard moves within milliseconds, so this lets the target run in short slices, and looks in between. */
    private boolean freezeHalfWay(Placement.Move move, String target, List<String> others) {
        ProcessRef process = fleet.reference(target);
        long deadline = System.nanoTime() + SLICES_WITHIN.toNanos();
        PlacementCheck shards;
        do {
            Demo.requireReached(process.pause(), "SIGSTOP", target);
            shards = new PlacementCheck(views(others));
            if (shards.underWay(move).isPresent()) {
                return true;
            }
            Demo.requireReached(process.resume(), "SIGCONT", target);
        } while (!shards.hasArrived(move) && System.nanoTime() < deadline);
        return false;
    }

    /** Pauses the deliveries between shards, as a backup does, so that known transfers stay in flight. */
    private void checkInFlight() throws IOException, InterruptedException {
        awaitSettled();
        operator.pauseDeliveries(stepWithin);
        traffic.transfer(PAUSED_TRANSFERS);
        report.say("Paused the deliveries between shards, and sent " + PAUSED_TRANSFERS + " transfers.");
        check();
        operator.resumeDeliveries();
    }

    private void checkSettled() throws InterruptedException {
        awaitSettled();
        report.say("Resumed the deliveries, and no transfer is pending any more.");
        check();
    }

    private void awaitSettled() throws InterruptedException {
        await("the transfers", () -> {
            long pending = total().path("pending").asLong();
            return pending == 0 ? List.of() : List.of(pending + " are pending.");
        });
        traffic.model().deliver();
    }

    private void check() throws InterruptedException {
        Model model = traffic.model();
        report.holds(
                "every payment is as the model predicts (%d completed, %d refused, %d refunded, %d pending)"
                        .formatted(
                                model.count("completed"),
                                model.count("refused"),
                                model.count("refunded"),
                                model.count("pending")),
                model.checkPayments(traffic.states()));
        Map<String, Long> accounts = Books.of(client, stepWithin);
        report.holds("each of the " + accounts.size() + " accounts equals the model", model.checkAccounts(accounts));
        JsonNode total = total();
        report.holds(
                "money is conserved, with " + total.get("inFlight") + " cents in flight",
                model.checkMoney(
                        accounts,
                        total.path("total").bigIntegerValue(),
                        total.path("inFlight").bigIntegerValue()));
    }

    private void awaitBalance(List<String> nodes, Set<String> drained) throws InterruptedException {
        await("a balanced placement", () -> {
            Optional<Placement> map = placement();
            if (map.isEmpty() || !map.get().balanced()) {
                return List.of(map.map(Placements::describe).orElse(Placements.UNAVAILABLE));
            }
            List<NodeView> views = views(nodes);
            if (views.size() < nodes.size()) {
                return List.of("Only " + views.stream().map(NodeView::node).toList() + " respond.");
            }
            PlacementCheck check = new PlacementCheck(views);
            List<String> problems = check.problems(map.get(), fleet.shards(), drained);
            if (problems.isEmpty()) {
                report.holds("the placement is balanced: " + check.describe(), problems);
            }
            return problems;
        });
    }

    private void awaitPayments() throws InterruptedException {
        int wanted = traffic.answered() + PAYMENTS_BETWEEN_STEPS;
        await("the load", () -> traffic.answered() >= wanted ? List.of() : List.of("It is making no progress."));
    }

    /** A condition, which returns the reasons why it does not hold yet. */
    private interface Condition {
        List<String> obstacles() throws InterruptedException;
    }

    private void await(String what, Condition condition) throws InterruptedException {
        long deadline = System.nanoTime() + stepWithin.toNanos();
        for (List<String> left = condition.obstacles(); !left.isEmpty(); left = condition.obstacles()) {
            if (System.nanoTime() > deadline) {
                throw new FleetException(
                        "Waited " + stepWithin.toSeconds() + " s for " + what + ". " + String.join(" ", left));
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    /** Reads the placement, and shows the replica moves that are new. */
    private Optional<Placement> placement() throws InterruptedException {
        Optional<Placement> map = Placements.read(client, ATTEMPT_TIMEOUT);
        if (map.isPresent()) {
            List<String> moves = map.get().moves().stream()
                    .filter(move -> move.kind() != Placement.MoveKind.LEADER)
                    .map(Placements::describe)
                    .toList();
            moves.stream().filter(move -> !shownMoves.contains(move)).forEach(move -> report.say("  moving " + move));
            shownMoves = Set.copyOf(moves);
        }
        return map;
    }

    private JsonNode total() throws InterruptedException {
        Reply reply = client.send(Call.get("/total"), stepWithin);
        if (reply instanceof Reply.Answered answered && answered.carriedOut()) {
            return answered.body();
        }
        throw new FleetException("The total cannot be read: " + reply + ".");
    }

    private List<NodeView> views(List<String> nodes) {
        return nodes.stream()
                .flatMap(id -> NodeView.of(fleet.node(id).url(), ATTEMPT_TIMEOUT).stream())
                .toList();
    }

    private List<String> all() {
        return fleet.nodes().stream().map(NodeSpec::id).toList();
    }
}
