package io.murmuration.examples.support;

import io.murmuration.testkit.jvm.JvmCluster;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** Runs a demo, and then kills its JVMs and deletes their files, also on Ctrl-C. */
public final class DemoRunner {
    public static final Path TEMPORARY_DIRECTORY = Path.of(System.getProperty("java.io.tmpdir"));

    /** A demo's load, faults and checks. */
    public interface Body {
        /** {@return whether every check has passed} */
        boolean run(JvmCluster jvms) throws Exception;
    }

    private DemoRunner() {}

    /** Returns whether the demo has passed. If it throws, this prints the JVMs' output and describes the failure. */
    public static boolean run(Path parent, Function<Exception, String> describe, Body demo) {
        AtomicBoolean interrupted = new AtomicBoolean();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupted.set(true)));
        try (JvmCluster jvms = JvmCluster.createIn(parent)) {
            try {
                return demo.run(jvms);
            } catch (Exception failure) {
                if (!interrupted.get()) {
                    jvms.nodes().forEach(node -> System.err.println(node.output()));
                    System.err.println("FAILED: " + describe.apply(failure));
                }
                return false;
            }
        }
    }
}
