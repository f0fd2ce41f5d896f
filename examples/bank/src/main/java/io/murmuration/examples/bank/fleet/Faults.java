package io.murmuration.examples.bank.fleet;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Injects faults into the nodes of a data directory. It works from any process. Thread-safe. */
public final class Faults {
    private static final Duration START_WITHIN = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 100;

    private final Path dir;

    /**
     * Creates the injector.
     *
     * @param dir the data directory of a running launcher
     */
    public Faults(Path dir) {
        this.dir = dir;
    }

    /**
     * Injects a fault, or ends one.
     *
     * @param fault what to do
     * @param node the node's name
     * @return a sentence that says what was done
     * @throws FleetException if no bank is running, or the fault does not apply to the node
     * @throws InterruptedException if the thread is interrupted
     */
    public String apply(Fault fault, String node) throws InterruptedException {
        RunFile.Running running = running(node);
        return switch (fault) {
            case KILL -> signal(running, ProcessRef::kill, "killed") + " was killed.";
            case PAUSE -> signal(running, ProcessRef::pause, "paused") + " is paused.";
            case RESUME -> signal(running, ProcessRef::resume, "resumed") + " was resumed.";
            case CUT -> {
                cuts().cut(node);
                yield node + " is cut off from the other nodes.";
            }
            case HEAL -> node + (cuts().heal(node) ? " was healed." : " was not cut off.");
            case RESTART -> restart(node, running.process());
        };
    }

    /**
     * Ends all cuts.
     *
     * @return a sentence that says what was done
     * @throws FleetException if no bank is running
     */
    public String healAll() {
        cuts().healAll();
        return "No node is cut off.";
    }

    private RunFile runFile() {
        return RunFile.read(dir)
                .filter(file -> file.launcher().find().isPresent())
                .orElseThrow(() -> new FleetException("No bank is running in " + dir
                        + "; start one with \"bank up\", or give its directory with --dir."));
    }

    private RunFile.Running running(String node) {
        RunFile file = runFile();
        return file.node(node)
                .orElseThrow(() -> new FleetException("There is no node " + node + "; the nodes are "
                        + file.nodes().stream().map(other -> other.spec().id()).toList() + "."));
    }

    private Cuts cuts() {
        if (!runFile().hasPage()) {
            throw new FleetException("The nodes in " + dir + " cannot be cut off, because \"bank demo\" or an older"
                    + " build started them; stop them, and start them with \"bank up\".");
        }
        return Cuts.open(dir);
    }

    private static String signal(RunFile.Running running, Predicate<ProcessRef> signal, String what) {
        String node = running.spec().id();
        ProcessRef process = running.process();
        if (process == null || process.find().isEmpty()) {
            throw new FleetException(node + " is not running; start it with \"bank restart " + node + "\".");
        }
        if (!signal.test(process)) {
            throw new FleetException(node + " was not " + what + ": the signal did not reach it; see \"bank status\".");
        }
        return node;
    }

    /** The launcher starts the new process, so that the node still ends with the launcher. */
    private String restart(String node, @Nullable ProcessRef before) throws InterruptedException {
        long deadline = System.nanoTime() + START_WITHIN.toNanos();
        if (before != null && before.kill()) {
            await(node, deadline, () -> before.find().isEmpty());
        }
        Fleet.requestStart(dir, node);
        await(node, deadline, () -> started(running(node).process(), before));
        return node + " was restarted.";
    }

    private static boolean started(@Nullable ProcessRef now, @Nullable ProcessRef before) {
        return now != null && !now.equals(before) && now.find().isPresent();
    }

    private static void await(String node, long deadline, BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new FleetException(node + " did not start within " + START_WITHIN.toSeconds() + " s.");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }
}
