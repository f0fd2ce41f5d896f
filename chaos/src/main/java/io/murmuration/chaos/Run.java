package io.murmuration.chaos;

import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.ProductionCodec;
import io.murmuration.testkit.history.Verdict;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Performs one run: starts the nodes, alternates faults with recovery under load, checks, and reports. */
final class Run {
    /** The time without a fault after each recovery. */
    private static final Duration CALM = Duration.ofMillis(700);

    private final Settings settings;
    private final @Nullable PlantedBug bug;
    private final Consumer<String> progress;
    private final ChaosWorkload workload;
    private final StateMachine<?> machine;
    private final Values values;
    private final Path directory;
    private final Findings findings = new Findings();
    /** In a sharded service that has recovered, the id of each shard's group. */
    private List<String> shardIds = List.of();

    /** The origin of the run's only clock: the moment at which the nodes have first started. */
    private volatile long origin = System.nanoTime();

    /** Throws {@link IllegalArgumentException} if the workload or the directory is unusable. */
    Run(Settings settings, @Nullable PlantedBug bug, Consumer<String> progress) {
        this.settings = settings;
        this.bug = bug;
        this.progress = progress;
        this.workload = Values.instantiate(settings.workload());
        this.machine = workload.group().machine();
        this.values = new Values(ProductionCodec.of(machine));
        if (workload instanceof ShardedChaosWorkload<?> sharded) {
            int replicas = sharded.service().replicationFactor();
            if (replicas < 3
                    || replicas >= settings.nodes()
                    || sharded.service().role().isPresent()) {
                throw new IllegalArgumentException("The service has " + replicas + " replicas on " + settings.nodes()
                        + " nodes. It needs at least three, one node more for its moves, and no role.");
            }
        }
        String time = LocalDateTime.now(ZoneId.systemDefault()).format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss"));
        try {
            Path parent = Files.createDirectories(settings.directory().toAbsolutePath());
            String name = time + "-nodes" + settings.nodes() + "-seed" + settings.seed();
            this.directory = Files.exists(parent.resolve(name))
                    ? Files.createTempDirectory(parent, name + "-")
                    : Files.createDirectory(parent.resolve(name));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "No directory for the report can be created in " + settings.directory() + " (" + e
                            + "); choose another.",
                    e);
        }
    }

    /** Runs until the time is up, or for this many steps of the schedule. */
    ChaosResult perform(int stepsMax) {
        progress.accept(settings.repeat(bug));
        progress.accept("Starting " + settings.nodes() + " nodes. The report and the logs go to " + directory);
        try (JvmCluster cluster = JvmCluster.create()) {
            JvmNetwork network = cluster.network();
            Nodes nodes = new Nodes(cluster, settings, bug);
            Clients clients = new Clients(nodes, workload, values, settings.seed(), this::nanos);
            try {
                exercise(nodes, network, clients, stepsMax);
            } finally {
                clients.stop();
                nodes.stop();
                awaitHaltIfExiting();
                NodeLogs.keep(cluster.folder("log"), directory.resolve("logs")).ifPresent(findings::violated);
                findings.calls = clients.history();
            }
            if (workload instanceof ShardedChaosWorkload<?> sharded) {
                checkShards(sharded, nodes, clients);
            } else {
                check(nodes);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            findings.failed("The run was interrupted.");
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            awaitHaltIfExiting();
            findings.failed("The run could not be completed: " + e);
        }
        Path report = directory.resolve("report.html");
        try {
            Files.writeString(report, Report.html(settings.repeat(bug), findings));
        } catch (IOException e) {
            throw new UncheckedIOException(findings.outcome() + ", without a report: " + findings.explanation(), e);
        }
        return new ChaosResult(findings.outcome(), findings.explanation(), report);
    }

    /** After Ctrl-C the nodes exit and their directory is deleted. That must not be reported as a verdict. */
    private static void awaitHaltIfExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(new Thread(() -> {}));
        } catch (IllegalStateException exiting) {
            LockSupport.parkNanos(Nodes.TIMEOUT.toNanos());
        }
    }

    private void exercise(Nodes nodes, JvmNetwork network, Clients clients, int stepsMax) {
        Recovery recovery = new Recovery(nodes, clients);
        try {
            nodes.start(nodes.names());
            origin = System.nanoTime();
            say(recovery.await());
        } catch (Violation beforeAnyFault) {
            findings.failed("The cluster did not start. " + beforeAnyFault.getMessage());
            return;
        }
        try {
            clients.start(settings.rate());
            injectFaults(nodes, network, clients, recovery, stepsMax);
            clients.stop();
            if (!nodes.await(Nodes.TIMEOUT, () -> clients.inFlight() == 0)) {
                throw new Violation(clients.inFlight() + " calls did not end at their deadline.");
            }
            recovery.await();
            if (workload instanceof ShardedChaosWorkload<?> sharded) {
                shardIds = recovery.finishShards(sharded.service().shards());
                findings.checked(
                        "The service recovered from every fault, and verify found equal states in each shard.");
            } else {
                findings.checked(
                        "The group recovered from every fault. Every node read the final state, and verify found"
                                + " equal states at index " + recovery.verify() + ".");
            }
            sample(nodes, Duration.ZERO);
            clients.requireSound();
        } catch (Violation violation) {
            findings.violated(violation.getMessage() + " (at " + Report.time(millis()) + ")");
        }
    }

    private void injectFaults(Nodes nodes, JvmNetwork network, Clients clients, Recovery recovery, int stepsMax) {
        Injector injector = new Injector(nodes, network, clients, recovery, this::millis, findings.injections);
        Schedule schedule = new Schedule(settings);
        long end = nanos() + settings.duration().toNanos();
        long sampled = 0;
        nodes.pass(CALM);
        for (int steps = 0; steps < stepsMax && nanos() < end; steps++) {
            int first = findings.injections.size();
            Injection outer = injector.inject(schedule.next());
            String leadership = recovery.await();
            outer.recovery = String.format(Locale.ROOT, "%.1f s; %s", (millis() - outer.toMillis) / 1e3, leadership);
            for (Injection fault : findings.injections.subList(first + 1, findings.injections.size())) {
                say(describe(fault) + ", during:");
                outer.stopped.addAll(fault.stopped);
            }
            outer.outages = clients.outagesSince(outer.fromMillis * 1_000_000).stream()
                    .filter(outage -> !outer.stopped.contains(outage.node()))
                    .toList();
            say(describe(outer)
                    + (outer.outages.isEmpty() ? "" : "; longest outage " + Outage.longest(outer.outages))
                    + String.format(Locale.ROOT, "; recovered in %s; %,d answers", outer.recovery, clients.answered()));
            nodes.pass(CALM);
            if (millis() - sampled >= Growth.INTERVAL.toMillis()) {
                sampled = millis();
                sample(nodes, Growth.WARM_UP);
            }
        }
        List<String> missed = settings.faults().stream()
                .filter(kind -> findings.injections.stream().noneMatch(fault -> fault.kind == kind))
                .map(ChaosFault::label)
                .toList();
        if (!missed.isEmpty()) {
            findings.checked("The time did not suffice for these faults: " + String.join(", ", missed) + ".");
        }
    }

    private static String describe(Injection fault) {
        return fault.kind.label() + ": " + fault.action
                + (fault.applied() ? "" : " NOT APPLIED (" + fault.evidence() + ")");
    }

    /** Measures the processes of at least this age. The group is healed, so that all samples are comparable. */
    private void sample(Nodes nodes, Duration ageMin) {
        for (String node : nodes.names()) {
            Duration age = nodes.age(node);
            if (age.compareTo(ageMin) >= 0) {
                String measured = nodes.answer(node, "resources", Nodes.TIMEOUT, "")
                        .orElseThrow(() -> new IllegalStateException(node + " did not report its resources."));
                findings.samples.add(Resources.parse(nodes.process(node), millis(), age.toMillis(), measured));
            }
        }
    }

    private void check(Nodes nodes) throws IOException {
        say(String.format(Locale.ROOT, "checking %,d operations", findings.calls.size()));
        List<AppliedEntry> log = AppliedEntry.merge(nodes.applied(), values, findings::violated);
        MachineModel.Checked checked = new MachineModel<>(machine, values).check(findings.calls, log);
        findings.judge(checked.verdict());
        if (checked.verdict().kind() != Verdict.Kind.LINEARIZABLE) {
            checked.history().write(directory.resolve("history.jsonl"));
        }
    }

    private void checkShards(ShardedChaosWorkload<?> sharded, Nodes nodes, Clients clients) throws IOException {
        say(String.format(Locale.ROOT, "checking %,d operations", findings.calls.size()));
        List<List<AppliedEntry>> logs = new ArrayList<>();
        Verdict verdict = null;
        for (String id : shardIds) {
            List<Call> calls = clients.history(logs.size());
            List<AppliedEntry> log = AppliedEntry.merge(nodes.applied(), id, values, findings::violated);
            logs.add(log);
            MachineModel.Checked checked = new MachineModel<>(machine, values).check(calls, log);
            verdict = checked.verdict();
            if (verdict.kind() != Verdict.Kind.LINEARIZABLE) {
                checked.history().write(directory.resolve("history.jsonl"));
                break;
            }
        }
        if (verdict != null) {
            findings.judge(verdict);
        }
        if (verdict != null && verdict.kind() == Verdict.Kind.LINEARIZABLE) {
            findings.checked(
                    "All " + logs.size() + " shards are linearizable. The count of operations is the last one's.");
            ServiceCheck.check(sharded, logs, values, findings);
        }
    }

    private void say(String line) {
        progress.accept("[" + Report.time(millis()) + "] " + line);
    }

    private long nanos() {
        return System.nanoTime() - origin;
    }

    private long millis() {
        return nanos() / 1_000_000;
    }
}
