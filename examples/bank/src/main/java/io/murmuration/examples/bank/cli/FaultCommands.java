package io.murmuration.examples.bank.cli;

import io.murmuration.examples.bank.fleet.Fleet;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.fleet.ProcessRef;
import io.murmuration.examples.bank.fleet.RunFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that inject faults: kill, pause, resume and restart a node. */
final class FaultCommands {
    private static final Duration START_WITHIN = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 100;

    private FaultCommands() {}

    /** The options that select a node. */
    private static final class Target {
        @Parameters(paramLabel = "NODE", description = "The node, for example n1.")
        private String node = "";

        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = "bank-data",
                description = "The nodes' data directory. Default: ${DEFAULT-VALUE}.")
        private Path dir = Path.of("bank-data");

        RunFile runFile() {
            return RunFile.read(dir)
                    .filter(file -> file.launcher().find().isPresent())
                    .orElseThrow(() -> new FleetException("No bank is running in " + dir
                            + "; start one with \"bank up\", or give its directory with --dir."));
        }

        RunFile.Running running() {
            RunFile file = runFile();
            return file.node(node)
                    .orElseThrow(() -> new FleetException("There is no node " + node + "; the nodes are "
                            + file.nodes().stream()
                                    .map(other -> other.spec().id())
                                    .toList() + "."));
        }

        ProcessRef process() {
            ProcessRef process = running().process();
            if (process == null || process.find().isEmpty()) {
                throw new FleetException(node + " is not running; start it with \"bank restart " + node + "\".");
            }
            return process;
        }

        void requireDone(boolean done, String what) {
            if (!done) {
                throw new FleetException(
                        node + " was not " + what + ": the signal did not reach it; see \"bank status\".");
            }
        }
    }

    private static int done(CommandSpec spec, String what) {
        spec.commandLine().getOut().println(what);
        return Exit.DONE;
    }

    @Command(name = "kill", description = "Kills a node (SIGKILL).", mixinStandardHelpOptions = true)
    static final class Kill implements Callable<Integer> {
        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private CommandSpec spec;

        @Mixin
        private final Target target = new Target();

        @Override
        public Integer call() {
            target.requireDone(target.process().kill(), "killed");
            return done(spec, target.node + " was killed.");
        }
    }

    @Command(name = "pause", description = "Pauses a node (SIGSTOP).", mixinStandardHelpOptions = true)
    static final class Pause implements Callable<Integer> {
        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private CommandSpec spec;

        @Mixin
        private final Target target = new Target();

        @Override
        public Integer call() {
            target.requireDone(target.process().pause(), "paused");
            return done(spec, target.node + " is paused.");
        }
    }

    @Command(name = "resume", description = "Resumes a paused node (SIGCONT).", mixinStandardHelpOptions = true)
    static final class Resume implements Callable<Integer> {
        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private CommandSpec spec;

        @Mixin
        private final Target target = new Target();

        @Override
        public Integer call() {
            target.requireDone(target.process().resume(), "resumed");
            return done(spec, target.node + " was resumed.");
        }
    }

    /** The launcher starts the new process, so that the node still ends with the launcher. */
    @Command(
            name = "restart",
            description = "Restarts a node, killing it first if it is running.",
            mixinStandardHelpOptions = true)
    static final class Restart implements Callable<Integer> {
        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private CommandSpec spec;

        @Mixin
        private final Target target = new Target();

        @Override
        public Integer call() throws InterruptedException {
            ProcessRef before = target.running().process();
            long deadline = System.nanoTime() + START_WITHIN.toNanos();
            if (before != null && before.kill()) {
                await(deadline, () -> before.find().isEmpty());
            }
            Fleet.requestStart(target.dir, target.node);
            await(deadline, () -> started(target.running().process(), before));
            return done(spec, target.node + " was restarted.");
        }

        private static boolean started(@Nullable ProcessRef now, @Nullable ProcessRef before) {
            return now != null && !now.equals(before) && now.find().isPresent();
        }

        private void await(long deadline, BooleanSupplier condition) throws InterruptedException {
            while (!condition.getAsBoolean()) {
                if (System.nanoTime() > deadline) {
                    throw new FleetException(target.node + " did not start within " + START_WITHIN.toSeconds() + " s.");
                }
                Thread.sleep(POLL_MILLIS);
            }
        }
    }
}
