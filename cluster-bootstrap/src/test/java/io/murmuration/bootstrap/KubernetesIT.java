package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.Installation.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Replica;
import io.murmuration.sharding.ShardedService;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows docs/operations/kubernetes.md with the files in deploy/, on a real control plane and real nodes. The tests
 * share one StatefulSet, and each leaves it up to date and ready.
 */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KubernetesIT {
    private static final String ROLLOUT = "deploy/kubernetes/rollout inventory";
    private static final String CRASHES = "MURMURATION_TLS_KEY=/tls/missing";
    private static final String FINDS_NO_NODE = "MURMURATION_DISCOVERY_SERVICE=wrong.default.svc.cluster.local";
    private static final List<String> PODS = List.of("inventory-0", "inventory-1", "inventory-2");

    private Path directory;
    private KubernetesServers servers;
    private StandInKubelet kubelet;
    private long count;

    @BeforeAll
    void startThreeNodes(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temporary) throws Exception {
        directory = temporary;
        servers = new KubernetesServers(directory.resolve("servers"));
        kubelet = new StandInKubelet(servers, directory.resolve("pods"));
        System.setProperty("config.file", "../examples/starter/src/main/resources/application.conf");
        install("bin/kubectl", PodSandbox.KUBECTL);
        for (String file : List.of("rollout", "inventory.yaml", "offline.yaml")) {
            String text = Files.readString(Path.of("../deploy/kubernetes", file));
            install(
                    "deploy/kubernetes/" + file,
                    text.replace("minReadySeconds: 5", "minReadySeconds: 1")
                            .replace("[\"sleep\", \"5\"]", "[\"sleep\", \"1\"]"));
        }
        servers.start();
        kubelet.start();

        // The manifest must also apply over a StatefulSet that has the default strategy.
        run(0, "sed '/updateStrategy/d; s/replicas: 3/replicas: 0/' deploy/*/inventory.yaml | kubectl apply -f -");
        assertThat(run(2, ROLLOUT)).contains("RollingUpdate");

        assertThat(follow("Start three nodes")).contains("inventory is balanced.");
    }

    @BeforeEach
    void write() {
        kubelet.deleted.clear();
        kubelet.lostQuorums.clear();
        add();
    }

    @AfterEach
    void hasLostNoQuorumAndNoCommand() {
        assertThat(kubelet.failures).isEmpty();
        assertThat(kubelet.lostQuorums).isEmpty();
        add();
    }

    @AfterAll
    void stop() {
        System.clearProperty("config.file");
        try {
            if (kubelet != null) {
                kubelet.close();
            }
        } finally {
            if (servers != null) {
                servers.close();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"inventory-0", "inventory-1", "inventory-2"})
    void stopsNoOtherPodWhileOneIsDownAndResumesLater(String down) throws Exception {
        kubelet.crashing.add(down);
        run(0, "kubectl wait --for=condition=Ready=false --timeout 2m pod/" + down);
        run(0, "kubectl rollout restart statefulset/inventory");

        rolloutStopsAt(down);
        add();

        kubelet.crashing.clear();
        run(0, ROLLOUT);
        assertThat(kubelet.deleted).containsExactlyInAnyOrderElementsOf(PODS);
    }

    /** Kubernetes sees three ready pods, so only ok-to-stop can tell. */
    @Test
    void beginsWithTheOnlyPodThatAGroupCanSpare() throws Exception {
        result(kubelet.node("inventory-0").stop("audit"));

        follow("Restart or upgrade");

        assertThat(kubelet.deleted).containsExactly("inventory-0", "inventory-2", "inventory-1");
    }

    @Test
    void stopsAtABrokenTemplateAndRepairsItsPod() throws Exception {
        run(0, "kubectl set env statefulset/inventory " + CRASHES);

        rolloutStopsAt("inventory-2");
        add();

        follow("Repair a broken template");
        assertThat(kubelet.deleted).containsExactly("inventory-2", "inventory-2");
    }

    @ParameterizedTest
    @ValueSource(strings = {CRASHES, FINDS_NO_NODE})
    void repairsATemplateThatHasBrokenAllPods(String variable) throws Exception {
        run(0, "kubectl set env statefulset/inventory " + variable);
        await().atMost(TallyNodes.LONG)
                .until(() -> run(
                                0,
                                "kubectl get sts inventory -o jsonpath="
                                        + "'{.metadata.generation} {.status.observedGeneration}'")
                        .matches("(\\d+) \\1"));
        run(0, """
                kubectl delete pod -l app=inventory
                for pod in inventory-{0,1,2}; do
                    kubectl wait --for=create pod/$pod
                    kubectl wait --for=condition=Ready=false pod/$pod --timeout 2m
                done""");
        kubelet.deleted.clear();

        follow("Repair a broken template");

        assertThat(kubelet.deleted).containsExactlyInAnyOrderElementsOf(PODS);
        kubelet.lostQuorums.clear();
    }

    /** Runs last, because the page knows only the service. */
    @Test
    @Order(Integer.MAX_VALUE)
    void restoresABackupAndRecoversFromOneVolume() throws Exception {
        kubelet.groups.remove("audit");
        follow("Back up");
        long backedUp = count;
        add();

        follow("Work on the volumes");
        follow("Restore a backup");
        count = backedUp;
        add();
        String restored = groupId();

        follow("Work on the volumes");
        follow("Recover from a lost majority");
        assertThat(groupId()).isNotEqualTo(restored);
        assertThat(result(shard().status()).members()).containsExactlyInAnyOrderElementsOf(PODS);
        kubelet.lostQuorums.clear();
    }

    /** Lets the script time out and resume, until it waits for the replacement of this pod. */
    private void rolloutStopsAt(String pod) {
        await().atMost(TallyNodes.LONG)
                .until(() -> run(1, "ROLLOUT_TIMEOUT=3 " + ROLLOUT)
                        .contains("without progress: " + pod + " has not started (CrashLoopBackOff)"));
        assertThat(kubelet.deleted).containsExactly(pod);
    }

    private ShardedService inventory() {
        return kubelet.service(kubelet.crashing.contains("inventory-0") ? "inventory-1" : "inventory-0");
    }

    /** The replica of the shard that {@link #add} writes to. */
    private Replica<?> shard() {
        String group = StandInKubelet.SERVICE.groupName(StandInKubelet.SERVICE.shardOf("test"));
        return kubelet.node("inventory-0").replicas().stream()
                .filter(replica -> replica.group().equals(group))
                .findFirst()
                .orElseThrow();
    }

    private String groupId() {
        return result(shard().status()).groupId();
    }

    /** Fails unless the shard has a quorum, and all earlier commands. */
    private void add() {
        count++;
        assertThat(result(inventory().ask(new Tally.Add("test"), Installation.LONG)))
                .isEqualTo(count);
    }

    private void install(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }

    /** Runs the code blocks below a heading of the page. */
    private String follow(String heading) throws Exception {
        String page = Files.readString(Path.of("../docs/operations/kubernetes.md"));
        String section = Pattern.compile("(?ms)^#+ " + heading + "$(.*?)^#")
                .matcher(page)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        List<String> blocks = Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(section)
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).as(heading).isNotEmpty();
        return run(0, String.join("", blocks));
    }

    private String run(int exitCode, String script) throws IOException, InterruptedException {
        Path log = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("bash", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "HOME", directory.toString(),
                        "PATH", directory.resolve("bin") + File.pathSeparator + System.getenv("PATH"),
                        "KUBECONFIG", servers.kubeconfig().toString(),
                        "ROLLOUT_TIMEOUT", "180",
                        "REAL_KUBECTL", InstalledPrograms.find("kubectl").toString(),
                        "JAVA",
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                        "PODS", directory.resolve("pods").toString()));
        Process process = builder.start();
        try {
            process.waitFor(5, TimeUnit.MINUTES);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
        String output = Files.readString(log);
        System.out.println(Instant.now() + " $ " + script.strip() + "\n" + output);
        assertThat(process.exitValue())
                .as("%s%n%s%n%s", script, output, kubelet.failures)
                .isEqualTo(exitCode);
        return output;
    }
}
