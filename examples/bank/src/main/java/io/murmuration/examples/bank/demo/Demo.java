package io.murmuration.examples.bank.demo;

import io.murmuration.examples.bank.cli.Console;
import io.murmuration.examples.bank.client.BankClient;
import io.murmuration.examples.bank.client.Books;
import io.murmuration.examples.bank.client.Call;
import io.murmuration.examples.bank.client.Reply;
import io.murmuration.examples.bank.fleet.Fleet;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.fleet.NodeSpec;
import io.murmuration.examples.bank.payments.Loader;
import io.murmuration.examples.bank.payments.PaymentFile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Executes a file of payments while the leader is killed and another node is paused. It then checks that every reply
 * was correct and that no payment was lost or executed twice. Finally it wipes one node's disk.
 */
public final class Demo implements LostDisk.Listener {
    private static final int IN_FLIGHT = 64;
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration ROW_WITHIN = Duration.ofSeconds(60);
    private static final Duration LEADER_WITHIN = Duration.ofSeconds(30);
    private static final Duration CATCH_UP_WITHIN = Duration.ofSeconds(30);
    private static final Duration LOAD_WITHIN = Duration.ofMinutes(5);

    private final Fleet fleet;
    private final PaymentFile file;
    private final Console console;
    private final Report report;

    /**
     * Creates the demo.
     *
     * @param fleet the nodes, not started yet
     * @param file the payments
     * @param console receives progress messages
     */
    public Demo(Fleet fleet, PaymentFile file, Console console) {
        this.fleet = fleet;
        this.file = file;
        this.console = console;
        this.report = new Report(console);
    }

    /**
     * Runs the demo.
     *
     * @return the failures, as sentences; empty if all checks passed
     * @throws IOException if the file cannot be read
     * @throws InterruptedException if the thread is interrupted
     */
    public List<String> run() throws IOException, InterruptedException {
        start();
        try (BankClient client = new BankClient(fleet.urls(), ATTEMPT_TIMEOUT)) {
            Loader loader = new Loader(client, IN_FLIGHT, ROW_WITHIN);
            say("Opening " + file.accounts().size() + " accounts.");
            int notOpened = loader.open(file.accounts());
            if (notOpened > 0) {
                report.fail(notOpened + " accounts could not be opened.");
                return report.failures();
            }
            say("Executing " + file.rows() + " payments, " + IN_FLIGHT + " at a time, on all nodes.");
            Recorder recorder = load(loader);
            Replay replay = check(client, recorder);
            if (report.failures().isEmpty()) {
                new LostDisk(fleet, this).run();
                checkTotal(client, replay);
            }
        }
        return report.failures();
    }

    private void start() throws InterruptedException {
        say("Starting " + fleet.nodes().size() + " nodes, each in its own process.");
        fleet.startAll();
        for (NodeSpec node : fleet.nodes()) {
            fleet.awaitReady(node.id(), Duration.ofSeconds(60));
        }
        say(leader() + " was elected leader.");
    }

    private String leader() throws InterruptedException {
        return Books.awaitLeader(fleet.urls(), LEADER_WITHIN)
                .orElseThrow(() -> new FleetException(
                        "No leader was elected within " + LEADER_WITHIN.toSeconds() + " s; see the nodes' logs."));
    }

    private Recorder load(Loader loader) throws IOException, InterruptedException {
        Milestones milestones = new Milestones(file.rows());
        Recorder recorder = new Recorder(() -> {
            long done = milestones.step();
            console.progress(done, file.rows(), done + " of " + file.rows() + " payments");
        });
        List<Throwable> broken = new ArrayList<>();
        Thread faults = new Thread(
                () -> {
                    try {
                        faults(milestones, recorder);
                    } catch (InterruptedException | RuntimeException e) {
                        synchronized (broken) {
                            broken.add(e);
                        }
                    }
                },
                "bank-faults");
        faults.setDaemon(true);
        faults.start();
        loader.load(file, line -> false, recorder);
        milestones.end();
        faults.join(LOAD_WITHIN.toMillis());
        console.endProgress();
        if (faults.isAlive()) {
            report.fail("Fault injection did not finish.");
        }
        synchronized (broken) {
            broken.forEach(failure -> report.fail("Fault injection failed: " + failure));
        }
        return recorder;
    }

    /** Tracks the load's progress, so that each fault can wait for its point in the load. */
    private static final class Milestones {
        private final long rows;
        private final CountDownLatch kill;
        private final CountDownLatch restart;
        private final CountDownLatch pause;
        private final CountDownLatch resume;
        private long done;

        private Milestones(long rows) {
            this.rows = rows;
            kill = new CountDownLatch(part(25));
            restart = new CountDownLatch(part(40));
            pause = new CountDownLatch(part(60));
            resume = new CountDownLatch(part(80));
        }

        private int part(int percent) {
            return (int) (rows * percent / 100);
        }

        private synchronized long step() {
            kill.countDown();
            restart.countDown();
            pause.countDown();
            resume.countDown();
            return ++done;
        }

        private void end() {
            for (CountDownLatch latch : List.of(kill, restart, pause, resume)) {
                while (latch.getCount() > 0) {
                    latch.countDown();
                }
            }
        }

        private static void await(CountDownLatch latch) throws InterruptedException {
            if (!latch.await(LOAD_WITHIN.toSeconds(), TimeUnit.SECONDS)) {
                throw new FleetException("The load is making no progress.");
            }
        }
    }

    private void faults(Milestones milestones, Recorder recorder) throws InterruptedException {
        Milestones.await(milestones.kill);
        String lost = leader();
        int before = recorder.count();
        requireUnderWay(recorder.count(), file.rows());
        recorder.resetGap();
        fleet.kill(lost);
        say("Killed the leader " + lost + " (SIGKILL) after " + before + " payments.");
        String next = leader();
        say(next + " is the new leader.");
        Milestones.await(milestones.restart);
        Duration gap = recorder.longestGap();
        say("The longest time without a completed payment was " + seconds(gap) + ".");
        fleet.start(lost);
        say("Restarted " + lost + "; it catches up on what it missed.");
        Milestones.await(milestones.pause);
        String paused = fleet.nodes().stream()
                .map(NodeSpec::id)
                .filter(id -> !id.equals(lost) && !id.equals(next))
                .findFirst()
                .orElseThrow();
        requireUnderWay(recorder.count(), file.rows());
        requireReached(fleet.reference(paused).pause(), "SIGSTOP", paused);
        say("Paused " + paused + " (SIGSTOP).");
        Milestones.await(milestones.resume);
        requireReached(fleet.reference(paused).resume(), "SIGCONT", paused);
        say(paused + " was resumed (SIGCONT).");
    }

    /** A fault after the last payment would prove nothing. */
    static void requireUnderWay(long done, long rows) {
        if (done >= rows) {
            throw new FleetException("The load finished before the fault; use a file with more payments.");
        }
    }

    static void requireReached(boolean reached, String signal, String node) {
        if (!reached) {
            throw new FleetException(signal + " did not reach " + node + "; see its log.");
        }
    }

    private Replay check(BankClient client, Recorder recorder) throws InterruptedException {
        List<Loader.Outcome> outcomes = recorder.outcomes();
        long unknown = outcomes.stream().filter(outcome -> outcome.index() == 0).count();
        say("All payments were sent; " + unknown + " got no reply.");
        Replay replay = Replay.of(file.accounts(), outcomes);
        holds(
                "each of the " + file.rows() + " payments got exactly one reply",
                outcomes.size() == file.rows() && unknown == 0
                        ? List.of()
                        : List.of(outcomes.size() + " of " + file.rows() + " got a reply, " + unknown + " unknown."));
        holds(
                "every reply matches an independent replay in log order (" + replay.accepted() + " executed, "
                        + replay.refused() + " refused)",
                replay.problems());
        for (NodeSpec node : fleet.nodes()) {
            fleet.awaitReady(node.id(), Duration.ofSeconds(60));
            boolean there = Books.awaitApplied(node.url(), replay.lastIndex(), CATCH_UP_WITHIN);
            holds(
                    node.id() + "'s ledger equals the replay",
                    there
                            ? replay.differences(node.id(), Books.of(node.url()))
                            : List.of(node.id() + " did not reach index " + replay.lastIndex() + "."));
        }
        checkTotal(client, replay);
        return replay;
    }

    private void checkTotal(BankClient client, Replay replay) throws InterruptedException {
        Reply total = client.send(Call.get("/total"), ROW_WITHIN);
        boolean same = total instanceof Reply.Answered answered
                && answered.body().path("total").asLong(-1) == replay.total();
        holds(
                "the total balance is correct: " + replay.total() + " cents in "
                        + file.accounts().size() + " accounts",
                same
                        ? List.of()
                        : List.of("The bank returned " + total + ", but the replay has " + replay.total() + "."));
    }

    @Override
    public void holds(String what, List<String> problems) {
        report.holds(what, problems);
    }

    @Override
    public void say(String what) {
        report.say(what);
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1000.0);
    }
}
