package io.murmuration.examples.wallets.demo;

import io.murmuration.testkit.jvm.JvmChild;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import io.murmuration.tool.MurmurationCommand;
import java.time.Duration;
import java.util.List;

/** Runs the {@code murmuration} command, in a JVM that has the nodes' heap and exits with the demo. */
record Tool(JvmCluster jvms, Steps steps) {
    public static void main(String[] arguments) {
        JvmChild.endWithParent();
        MurmurationCommand.main(arguments);
    }

    /** Starts the command without waiting for it. */
    JvmNode start(List<String> arguments) {
        String name = arguments.get(0) + "-" + jvms.nodes().size();
        return jvms.node(name, Tool.class, arguments.toArray(String[]::new)).begin();
    }

    /** Returns the seconds until the command has exited, and throws unless it has succeeded. */
    double await(String step, JvmNode command) {
        double seconds = steps.until(
                step,
                () -> !command.isRunning(),
                () -> command.error().lines().reduce((earlier, later) -> later).orElse("running"));
        int code = command.awaitExit(Duration.ZERO);
        if (code != 0) {
            throw new IllegalStateException(step + " exited with " + code + "." + command.output());
        }
        return seconds;
    }
}
