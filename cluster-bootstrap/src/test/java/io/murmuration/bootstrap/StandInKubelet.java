package io.murmuration.bootstrap;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Entities;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for the scheduler, the kubelet and the cluster's DNS. It runs each pod as a real node in this JVM, at a new
 * loopback address, and reports its state to the API server. A pod with a command of its own only gets its volumes.
 */
final class StandInKubelet implements AutoCloseable {
    /** Has the name and the shards of the starter's service. */
    static final ShardedGroup<Entities<Long>> SERVICE = ShardedGroup.of(
            "inventory",
            Entities.startingFrom(0L, Tally.Add.class, Tally.Add::origin)
                    .on(Tally.Add.class, (count, add, meta) -> Applied.of(count + 1, count + 1))
                    .build());

    /** The groups that a node starts beside the service. */
    final List<String> groups = new CopyOnWriteArrayList<>(List.of("audit"));

    /** The names of the pods whose containers crash, also after a replacement. */
    final Set<String> crashing = ConcurrentHashMap.newKeySet();

    /** The deletions of pods that left a group with one of its three replicas. */
    final List<String> lostQuorums = new CopyOnWriteArrayList<>();

    /** The names of the deleted pods, in order. */
    final List<String> deleted = new CopyOnWriteArrayList<>();

    final List<Throwable> failures = new CopyOnWriteArrayList<>();

    private final KubernetesServers api;
    private final Path directory;
    private final Dnsmasq dns;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(5);
    /** By UID; those that have ended stay. */
    private final Map<String, Pod> pods = new ConcurrentHashMap<>();

    StandInKubelet(KubernetesServers api, Path directory) throws IOException {
        this.api = api;
        this.directory = Files.createDirectories(directory);
        this.dns = new Dnsmasq(directory);
    }

    void start() {
        repeat(this::watch);
    }

    /** Runs a task until it returns false or throws. */
    private void repeat(Callable<Boolean> task) {
        Runnable once = () -> {
            try {
                if (task.call() && !threads.isShutdown()) {
                    repeat(task);
                }
            } catch (Exception | AssertionError e) {
                failures.add(e);
            }
        };
        var _ = threads.schedule(once, 200, TimeUnit.MILLISECONDS);
    }

    private boolean watch() throws IOException {
        for (JsonNode json : api.get("pods").path("items")) {
            String uid = json.at("/metadata/uid").asText();
            if (!pods.containsKey(uid) && !json.path("metadata").has("deletionTimestamp")) {
                Pod pod = new Pod(json, "127.76.26." + (pods.size() + 1));
                pods.put(uid, pod);
                publishAddresses();
                repeat(pod::sync);
            }
            Pod pod = pods.get(uid);
            if (pod != null && pod.deletedAt == null && json.path("metadata").has("deletionTimestamp")) {
                pod.deletedAt = Instant.now();
            }
        }
        return true;
    }

    private synchronized void publishAddresses() throws IOException {
        List<String> hosts = new ArrayList<>();
        List<String> records = new ArrayList<>();
        for (Pod pod : live().filter(each -> each.spec.has("subdomain")).toList()) {
            String service = pod.spec.path("subdomain").asText();
            hosts.add(pod.address + " " + pod.spec.path("hostname").asText() + "." + service);
            records.add("--host-record=" + service + ".default.svc.cluster.local," + pod.address);
        }
        for (Pod pod : live().toList()) {
            pod.sandbox.setHosts(hosts);
        }
        dns.serve(records);
    }

    private Stream<Pod> live() {
        return pods.values().stream().filter(pod -> !pod.ended);
    }

    /** The running node of a pod. */
    Murmuration node(String name) {
        return live().filter(pod -> pod.name.equals(name))
                .flatMap(pod -> Stream.ofNullable(pod.node))
                .map(node -> Murmuration.get(node.system()))
                .findFirst()
                .orElseThrow();
    }

    /** The service on the running node of a pod. */
    ShardedService service(String name) {
        return live().filter(pod -> pod.name.equals(name))
                .flatMap(pod -> Stream.ofNullable(pod.service))
                .findFirst()
                .orElseThrow();
    }

    private synchronized void recordDeletion(Pod pod) {
        deleted.add(pod.name);
        List<String> all = new ArrayList<>(groups);
        all.add(SERVICE.placementGroup());
        IntStream.range(0, SERVICE.shards()).mapToObj(SERVICE::groupName).forEach(all::add);
        for (String group : all) {
            if (pod.serves(group) && live().filter(each -> each.serves(group)).count() == 2) {
                lostQuorums.add(group + " by the deletion of " + pod.name);
            }
        }
        pod.hasBeenReady = false;
    }

    private final class Pod {
        private final String name;
        private final String uid;
        private final String address;
        private final JsonNode spec;
        private final JsonNode container;
        private final PodSandbox sandbox;
        private volatile @Nullable MurmurationNode node;
        private volatile @Nullable ShardedService service;
        private volatile @Nullable Instant deletedAt;
        private volatile boolean hasBeenReady;
        private volatile boolean ended;
        private boolean refused;
        private String reported = "";

        Pod(JsonNode json, String address) throws IOException {
            this.name = json.at("/metadata/name").asText();
            this.uid = json.at("/metadata/uid").asText();
            this.address = address;
            this.spec = json.path("spec");
            this.container = spec.at("/containers/0");
            this.sandbox = new PodSandbox(api, json, directory.resolve(name), address);
            // The API server deletes a pod that is bound to no machine without a grace period.
            api.request("POST", "pods/" + name + "/binding", """
                    {"metadata": {"name": "%s"}, "target": {"name": "machine"}}""".formatted(name));
        }

        boolean serves(String group) {
            MurmurationNode running = node;
            return hasBeenReady
                    && running != null
                    && Murmuration.get(running.system()).replicas().stream()
                            .anyMatch(replica -> replica.group().equals(group));
        }

        boolean sync() throws IOException {
            Instant since = deletedAt;
            long preStopSeconds =
                    container.at("/lifecycle/preStop/exec/command/1").asLong();
            if (since != null && !since.plusSeconds(preStopSeconds).isAfter(Instant.now())) {
                recordDeletion(this);
                stop();
                ended = true;
                publishAddresses();
                api.request("DELETE", "pods/" + name, """
                        {"gracePeriodSeconds": 0, "preconditions": {"uid": "%s"}}""".formatted(uid));
                return false;
            }
            boolean idle = container.has("command");
            if (crashing.contains(name)) {
                stop();
            } else if (node == null && !idle && !refused) {
                startNode();
            }
            MurmurationNode running = node;
            boolean ready = running != null
                    && Installation.result(new ReadyCheck(running.system().classicSystem()).get());
            hasBeenReady |= ready;
            report(idle || running != null, idle || ready);
            return true;
        }

        private void startNode() {
            List<String> options = new ArrayList<>(dns.options());
            // Three nodes, the servers and the command's JVMs share this machine.
            options.add("-Dmurmuration.election-timeout=1s");
            // The module murmuration-rocksdb is built after this one.
            options.add("-Dmurmuration.entities.storage=heap");
            container.path("args").forEach(argument -> options.add(argument.asText()));
            try {
                MurmurationNode started =
                        MurmurationNode.start(NodeConfig.load(sandbox.environment(), options.toArray(String[]::new)));
                node = started;
                service = started.start(SERVICE);
                groups.forEach(group -> started.start(Group.of(group, Tally.machine())));
            } catch (NodeStartException failure) {
                System.out.println(name + " cannot start: " + failure.getMessage());
                refused = true;
            }
        }

        void stop() {
            MurmurationNode running = node;
            node = null;
            service = null;
            hasBeenReady = false;
            if (running != null) {
                running.close();
            }
        }

        private void report(boolean running, boolean ready) throws IOException {
            if (reported.equals(running + " " + ready)) {
                return;
            }
            reported = running + " " + ready;
            sandbox.setRunning(running);
            Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            String state = running
                    ? "{\"running\": {\"startedAt\": \"" + now + "\"}}"
                    : "{\"waiting\": {\"reason\": \"CrashLoopBackOff\"}}";
            JsonNode answer = api.request("PATCH", "pods/" + name + "/status", """
                    {"status": {"phase": "Running",
                      "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}],
                      "containerStatuses": [{"name": %s, "started": %s, "ready": %s, "state": %s}]}}
                    """.formatted(
                            ready ? "True" : "False", now, container.path("name"), running, ready, state));
            if (!answer.path("kind").asText().equals("Pod")) {
                throw new IOException("The status of " + name + " was refused: " + answer);
            }
        }
    }

    @Override
    public void close() {
        threads.shutdown();
        await().atMost(TallyNodes.LONG).until(threads::isTerminated);
        pods.values().forEach(Pod::stop);
        dns.close();
    }
}
