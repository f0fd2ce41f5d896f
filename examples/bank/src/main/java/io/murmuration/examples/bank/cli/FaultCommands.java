package io.murmuration.examples.bank.cli;

import io.murmuration.examples.bank.fleet.Fault;
import io.murmuration.examples.bank.fleet.Faults;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that inject faults: kill, pause, resume, cut off, heal and restart a node. */
final class FaultCommands {
    private FaultCommands() {}

    abstract static class FaultCommand implements Callable<Integer> {
        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private CommandSpec spec;

        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = "bank-data",
                description = "The nodes' data directory. Default: ${DEFAULT-VALUE}.")
        private Path dir = Path.of("bank-data");

        abstract String run(Faults faults) throws InterruptedException;

        @Override
        public Integer call() throws InterruptedException {
            spec.commandLine().getOut().println(run(new Faults(dir)));
            return Exit.DONE;
        }
    }

    abstract static class OnOneNode extends FaultCommand {
        private final Fault fault;

        @Parameters(paramLabel = "NODE", description = "The node, for example n1.")
        private String node = "";

        OnOneNode(Fault fault) {
            this.fault = fault;
        }

        @Override
        String run(Faults faults) throws InterruptedException {
            return faults.apply(fault, node);
        }
    }

    @Command(name = "kill", description = "Kills a node (SIGKILL).", mixinStandardHelpOptions = true)
    static final class Kill extends OnOneNode {
        Kill() {
            super(Fault.KILL);
        }
    }

    @Command(name = "pause", description = "Pauses a node (SIGSTOP).", mixinStandardHelpOptions = true)
    static final class Pause extends OnOneNode {
        Pause() {
            super(Fault.PAUSE);
        }
    }

    @Command(name = "resume", description = "Resumes a paused node (SIGCONT).", mixinStandardHelpOptions = true)
    static final class Resume extends OnOneNode {
        Resume() {
            super(Fault.RESUME);
        }
    }

    @Command(
            name = "restart",
            description = "Restarts a node, killing it first if it is running.",
            mixinStandardHelpOptions = true)
    static final class Restart extends OnOneNode {
        Restart() {
            super(Fault.RESTART);
        }
    }

    @Command(
            name = "cut",
            description = "Cuts a node off from the other nodes. Its HTTP and management ports stay reachable.",
            mixinStandardHelpOptions = true)
    static final class Cut extends OnOneNode {
        Cut() {
            super(Fault.CUT);
        }
    }

    @Command(name = "heal", description = "Reconnects a node that is cut off, or all.", mixinStandardHelpOptions = true)
    static final class Heal extends FaultCommand {
        @Parameters(paramLabel = "NODE", arity = "0..1", description = "The node, for example n1. Default: all nodes.")
        private @Nullable String node;

        @Override
        String run(Faults faults) throws InterruptedException {
            return node == null ? faults.healAll() : faults.apply(Fault.HEAL, node);
        }
    }
}
