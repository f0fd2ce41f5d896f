package io.murmuration.examples.bank.fleet;

import java.nio.file.Path;
import java.util.List;

/**
 * The faults that a node is under, as seen from outside it.
 *
 * @param spec its name and ports
 * @param process the state of its process
 * @param cut whether it is cut off from the other nodes
 */
public record NodeState(NodeSpec spec, ProcessState process, boolean cut) {
    /** The state of a node's process. */
    public enum ProcessState {
        RUNNING,
        PAUSED,
        STOPPED
    }

    /**
     * Inspects the nodes of a data directory.
     *
     * @param dir the data directory
     * @return the nodes that a launcher has recorded there, possibly none
     */
    public static List<NodeState> of(Path dir) {
        return RunFile.read(dir).map(file -> of(dir, file)).orElse(List.of());
    }

    private static List<NodeState> of(Path dir, RunFile file) {
        Cuts cuts = file.hasPage() && file.launcher().find().isPresent() ? Cuts.open(dir) : null;
        return file.nodes().stream()
                .map(node -> new NodeState(
                        node.spec(),
                        state(node),
                        cuts != null && cuts.isCut(node.spec().id())))
                .toList();
    }

    private static ProcessState state(RunFile.Running node) {
        ProcessRef process = node.process();
        if (process == null || !node.isAlive()) {
            return ProcessState.STOPPED;
        }
        return process.isPaused() ? ProcessState.PAUSED : ProcessState.RUNNING;
    }

    /**
     * Whether the node is under no fault.
     *
     * @return true if it runs and is not cut off
     */
    public boolean isHealthy() {
        return process == ProcessState.RUNNING && !cut;
    }
}
