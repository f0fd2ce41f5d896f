package io.murmuration.benchmarks.peers;

import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;

/** An adapter whose nodes are JVMs with 1 GiB of heap and the driver's class path. */
public abstract class JvmAdapter implements PeerAdapter {
    protected JvmAdapter() {}

    /** Starts a node in this JVM. */
    protected abstract void startNode(int node, Ports ports, Path directory) throws Exception;

    @Override
    public final List<String> command(int node, Ports ports, Path directory) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                // Aeron needs these three.
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "--add-opens=java.base/java.util.zip=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-cp",
                System.getProperty("java.class.path"),
                JvmAdapter.class.getName(),
                getClass().getName(),
                String.valueOf(node),
                String.valueOf(ports.base()),
                directory.toString());
    }

    /** Runs a node until the driver exits and thereby closes this process's standard input. */
    public static void main(String[] arguments) throws Exception {
        Class.forName(arguments[0])
                .asSubclass(JvmAdapter.class)
                .getConstructor()
                .newInstance()
                .startNode(
                        Integer.parseInt(arguments[1]),
                        new Ports(Integer.parseInt(arguments[2])),
                        Path.of(arguments[3]));
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(0);
    }
}
