package io.murmuration.benchmarks;

import io.murmuration.benchmarks.CounterCluster.Setup;
import io.murmuration.benchmarks.measure.JvmOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The command-line options for a cluster of three nodes without a client process. */
public final class ClusterOptions {
    @Option(names = "--dir", description = "A directory on the disk to measure (default: the temporary directory).")
    private Path folder = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "-D", description = "A setting for the nodes, for example -Dmurmuration.links.enabled=on.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "-J", parameterConsumer = JvmOption.class, description = "A JVM option, for example -J-Xmx2g.")
    private List<String> jvm = new ArrayList<>();

    /** The command line overrides the given JVM options and settings. */
    public Setup setup(List<String> jvmDefaults, Map<String, String> defaults) {
        List<String> options = new ArrayList<>(List.of("-XX:-UsePerfData", "-Djava.net.preferIPv4Stack=true"));
        options.addAll(jvmDefaults);
        options.addAll(jvm);
        Map<String, String> all = new LinkedHashMap<>(defaults);
        all.putAll(settings);
        return new Setup(3, 1, false, folder, options, all);
    }
}
