package io.murmuration.benchmarks.storage;

import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.machine.Applied;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.pcollections.TreePMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures snapshots of a large state, and commands that copy it, on one node in this process. */
@Command(
        name = "run state",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Measures snapshots of large states, and commands on a state of many keys.")
final class StateBenchmark implements Callable<Integer> {

    /** An account with its key takes 100 bytes encoded. */
    private static final int ACCOUNTS_PER_MB = 10_000;

    private static final int OUTSTANDING = 64;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    @Option(names = "--megabytes", split = ",", description = "Encoded sizes of the state (default ${DEFAULT-VALUE}).")
    private List<Integer> megabytes = List.of(10, 25, 50, 100);

    @Option(names = "--keys", description = "Keys of the state that commands copy (default ${DEFAULT-VALUE}).")
    private int keys = 100_000;

    @Option(
            names = "--repeat",
            description = "Measurements per case; the median is reported (default ${DEFAULT-VALUE}).")
    private int repeat = 5;

    @Option(names = "--seconds", description = "Seconds per window of commands (default ${DEFAULT-VALUE}).")
    private double seconds = 3;

    private final PrintStream out = System.out;
    private int groups;

    record Account(long cents, String owner) {}

    record Accounts(Map<String, Account> byId) {}

    /** Sets the accounts of a range. */
    record Put(int from, int to) implements io.murmuration.machine.Command<Boolean> {}

    /** How the fold creates the next map. */
    private enum Style {
        PERSISTENT("TreePMap"),
        COPIED("new TreeMap<>(old)");

        private final String label;

        Style(String label) {
            this.label = label;
        }

        Accounts put(Accounts old, Put put) {
            Map<String, Account> next =
                    this == COPIED ? new TreeMap<>((SortedMap<String, Account>) old.byId()) : old.byId();
            for (int i = put.from(); i < put.to(); i++) {
                String id = "account-" + (10_000_000 + i);
                Account account = new Account(100_000 + i, id.repeat(4).substring(3));
                if (next instanceof TreePMap<String, Account> persistent) {
                    next = persistent.plus(id, account);
                } else {
                    next.put(id, account);
                }
            }
            return new Accounts(next);
        }
    }

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new StateBenchmark()).execute(arguments));
    }

    @Override
    public Integer call() {
        try (JvmCluster directories = JvmCluster.create();
                MurmurationNode node = MurmurationNode.start(NodeConfig.load(
                        "--node",
                        "n1",
                        "--members",
                        "n1",
                        "--addresses",
                        "n1=127.0.0.1:" + FreePorts.take(1).get(0),
                        "--data-dir",
                        directories.folder("n1").toString(),
                        "-Dmurmuration.bootstrap.management=off"))) {
            out.println("state                 MB  snapshot ms  heap MB: idle  peak  added");
            for (Style style : Style.values()) {
                megabytes.forEach(size ->
                        withState(node, style, size * ACCOUNTS_PER_MB, replica -> snapshots(replica, style, size)));
            }
            out.printf(Locale.ROOT, "%nstate                 commands/s at %,d keys%n", keys);
            for (Style style : Style.values()) {
                withState(
                        node,
                        style,
                        keys,
                        replica -> out.printf(
                                Locale.ROOT, "%-20s %,11d%n", style.label, median(() -> commandsPerSecond(replica))));
            }
        }
        return 0;
    }

    private void withState(MurmurationNode node, Style style, int accounts, Consumer<Replica<Accounts>> measurement) {
        Accounts empty = new Accounts(style == Style.COPIED ? new TreeMap<>() : TreePMap.<String, Account>empty());
        String name = "accounts-" + ++groups;
        Replica<Accounts> replica = node.start(Group.of(
                name,
                StateMachine.startingFrom(empty)
                        .on(Put.class, (state, put, meta) -> Applied.of(style.put(state, put), true))
                        .covering(Put.class)));
        join(replica.ask(new Put(0, accounts), TIMEOUT));
        measurement.accept(replica);
        join(Murmuration.get(node.system()).stop(name));
    }

    /** Times snapshots, then measures the heap in a separate one by forcing full collections during it. */
    private void snapshots(Replica<Accounts> replica, Style style, int size) {
        long millis = median(() -> snapshot(replica, () -> LockSupport.parkNanos(2_000_000)));
        long idle = liveMegabytes();
        LongAccumulator peak = new LongAccumulator(Math::max, idle);
        snapshot(replica, () -> {
            peak.accumulate(liveMegabytes());
            LockSupport.parkNanos(millis * 1_000_000 / 20);
        });
        out.printf(
                Locale.ROOT,
                "%-20s %3d %,12d %14d %5d %6d%n",
                style.label,
                size,
                millis,
                idle,
                peak.get(),
                peak.get() - idle);
    }

    /** Milliseconds from the request until the snapshot is verified and durable. */
    private static long snapshot(Replica<Accounts> replica, Runnable meanwhile) {
        join(replica.ask(new Put(0, 1), TIMEOUT));
        long applied = join(replica.readIndexed(state -> true, TIMEOUT)).index();
        long start = System.nanoTime();
        replica.admin().requestSnapshot();
        while (join(replica.status()).snapshot() < applied) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new IllegalStateException(join(replica.explain()).describe());
            }
            meanwhile.run();
        }
        return (System.nanoTime() - start) / 1_000_000;
    }

    private long commandsPerSecond(Replica<Accounts> replica) {
        long start = System.nanoTime();
        int done = 0;
        for (; System.nanoTime() - start < seconds * 1e9; done += OUTSTANDING) {
            IntStream.range(done, done + OUTSTANDING)
                    .mapToObj(i -> replica.ask(new Put(i % keys, i % keys + 1), TIMEOUT))
                    .toList()
                    .forEach(StateBenchmark::join);
        }
        return Math.round(done * 1e9 / (System.nanoTime() - start));
    }

    /** Discards a first measurement, which warms the code up. */
    private long median(LongSupplier measurement) {
        return LongStream.generate(measurement)
                .limit(repeat + 1L)
                .skip(1)
                .sorted()
                .toArray()[repeat / 2];
    }

    private static long liveMegabytes() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(pool -> pool.getType() == MemoryType.HEAP && pool.getCollectionUsage() != null)
                        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                        .sum()
                / 1_000_000;
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
