package io.murmuration.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Runs a group in child JVMs under faults, checks that its history is linearizable, and writes an HTML report. The
 * children have this JVM's class path, and listen on 127.0.0.1 only. Not thread-safe.
 *
 * <pre>{@code
 * Chaos.of(MyWorkload.class).nodes(3).lasting(Duration.ofMinutes(2)).run().requirePassed();
 * }</pre>
 */
public final class Chaos {
    private final Class<? extends ChaosWorkload> workload;
    private int nodes = 3;
    private Duration duration = Duration.ofMinutes(2);
    private long seed = ThreadLocalRandom.current().nextLong(1_000_000);
    private Set<ChaosFault> faults = EnumSet.allOf(ChaosFault.class);
    private int rate = 100;
    private boolean tls;
    private boolean links;
    private Path directory = Path.of("target", "chaos");
    private Consumer<String> progress = System.out::println;

    private Chaos(Class<? extends ChaosWorkload> workload) {
        this.workload = Objects.requireNonNull(workload);
    }

    /**
     * Begins to describe a run.
     *
     * @param workload a class with a constructor without parameters
     * @return a run with the default settings
     */
    public static Chaos of(Class<? extends ChaosWorkload> workload) {
        return new Chaos(workload);
    }

    /**
     * Sets the size of the group.
     *
     * @param count 3 to 9; 3 by default
     * @return this run
     */
    public Chaos nodes(int count) {
        nodes = count;
        return this;
    }

    /**
     * Sets the time after which no further fault begins. Starting the nodes and the final checks come on top.
     *
     * @param time one second to 24 hours; two minutes by default
     * @return this run
     */
    public Chaos lasting(Duration time) {
        duration = Objects.requireNonNull(time);
        return this;
    }

    /**
     * Fixes the sequence of faults. Timing still varies, and with it which node leads.
     *
     * @param value any number; random by default
     * @return this run
     */
    public Chaos seed(long value) {
        seed = value;
        return this;
    }

    /**
     * Selects the faults.
     *
     * @param kinds at least one; all by default
     * @return this run
     */
    public Chaos faults(ChaosFault... kinds) {
        faults = Set.copyOf(List.of(kinds));
        return this;
    }

    /**
     * Sets the load, which is half commands and half reads.
     *
     * @param perSecond the operations per second over all nodes, 1 to 10,000; 100 by default
     * @return this run
     */
    public Chaos rate(int perSecond) {
        rate = perSecond;
        return this;
    }

    /**
     * Turns mutual TLS between the nodes on, with a generated certificate.
     *
     * @param on false by default
     * @return this run
     */
    public Chaos tls(boolean on) {
        tls = on;
        return this;
    }

    /**
     * Turns links on. They cannot be combined with TLS.
     *
     * @param on false by default
     * @return this run
     */
    public Chaos links(boolean on) {
        links = on;
        return this;
    }

    /**
     * Sets where the report and the logs go. Each run creates its own subdirectory.
     *
     * @param parent {@code target/chaos} by default
     * @return this run
     */
    public Chaos reportingIn(Path parent) {
        directory = Objects.requireNonNull(parent);
        return this;
    }

    /**
     * Sets the receiver of the progress, which is a line for each fault.
     *
     * @param listener standard output by default
     * @return this run
     */
    public Chaos progress(Consumer<String> listener) {
        progress = Objects.requireNonNull(listener);
        return this;
    }

    /**
     * Performs the run, and blocks until its report is written and its processes have ended.
     *
     * @return the result; a test calls {@link ChaosResult#requirePassed} on it
     * @throws IllegalArgumentException if a setting or the workload is invalid, or the directory cannot be created
     */
    public ChaosResult run() {
        return new Run(settings(), null, progress).perform(Integer.MAX_VALUE);
    }

    Settings settings() {
        return new Settings(workload, nodes, duration, seed, faults, rate, tls, links, directory);
    }
}
