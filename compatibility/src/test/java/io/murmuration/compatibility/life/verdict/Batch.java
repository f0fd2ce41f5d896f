package io.murmuration.compatibility.life.verdict;

import static io.murmuration.compatibility.life.Waits.eventually;
import static io.murmuration.compatibility.life.Waits.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.compatibility.life.Builds;
import io.murmuration.compatibility.life.Hosts;
import io.murmuration.compatibility.life.Hosts.Host;
import io.murmuration.compatibility.life.Waits;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Tries many edits on the same three nodes, each in a group or service of its own, so that they share the restarts. An
 * edit that fails is stopped, and the others continue.
 */
final class Batch implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private interface Action {
        void on(Trial trial) throws Exception;
    }

    private final long seed;
    private final Path directory;
    private final Hosts hosts;
    private final Map<Host, MurmurationNode> nodes = new HashMap<>();
    private final List<Trial> trials = new CopyOnWriteArrayList<>();
    private final List<AssertionError> failures = new CopyOnWriteArrayList<>();
    private final long began = System.nanoTime();
    private volatile String stage = "the start";

    /** An even seed keeps the entities in the heap, and an odd one on disk. */
    Batch(long seed, List<Edit> edits, Builds builds, Path directory) throws IOException {
        this.seed = seed;
        this.directory = directory;
        this.hosts = new Hosts(directory.resolve("token"), 3, seed % 2 == 0 ? "heap" : "disk");
        edits.forEach(edit -> trials.add(new Trial("edit%03d".formatted(trials.size()), edit, seed, builds, hosts)));
    }

    /** Returns a failure for each edit that breaks the property. */
    List<AssertionError> run() throws IOException {
        Host first = hosts.all().get(0);
        Host second = hosts.all().get(1);
        Host third = hosts.all().get(2);
        Function<Trial, Form> previous = trial -> trial.edit.change().before();
        Function<Trial, Form> target = trial -> trial.target;
        for (Host host : hosts.all()) {
            start(host, previous);
        }
        begin("the check");
        each(trial -> trial.check(directory));

        canary(first, second);
        deploy("the canary's rollback", first, previous);
        finishIf(Trial::isUndone);

        deploy("the rollout's first node", first, target);
        deploy("the rollout's second node", second, target);
        deploy("the rollback of a partial rollout", first, previous);
        deploy("the resumed rollout", third, target);
        deploy("the rollout's last node", first, target);
        awaitOkToStop(second);
        finishIf(trial -> !trial.allowsRollback());

        deploy("the rollback's first node", second, previous);
        deploy("the rollback's second node", third, previous);
        deploy("the rollback's last node", first, previous);
        awaitOkToStop(second);
        return List.copyOf(failures);
    }

    private void canary(Host host, Host next) throws IOException {
        awaitOkToStop(host);
        begin("the canary");
        start(host, trial -> trial.edit.change().after());
        awaitBlockers(
                next,
                "lets the rollout continue",
                (trial, blockers) -> !trial.mustHalt()
                        || blockers.stream()
                                .anyMatch(blocker ->
                                        !blocker.path("reason").asText().equals("scanning_entities")));
        each(trial -> trial.canary(host.name()));
    }

    private void deploy(String name, Host host, Function<Trial, Form> release) throws IOException {
        awaitOkToStop(host);
        if (!trials.isEmpty()) {
            begin(name);
            start(host, release);
            each(trial -> trial.restarted(host.name()));
        }
    }

    private void begin(String name) {
        stage = name;
        System.out.printf(
                "Batch %d begins %s after %,d ms, with %d edits%n",
                seed, name, (System.nanoTime() - began) / 1_000_000, trials.size());
    }

    /** Starts or restarts a node, with one release of each application on its class path. */
    private void start(Host host, Function<Trial, Form> release) throws IOException {
        List<URL> classes = new ArrayList<>();
        StringBuilder configuration = new StringBuilder();
        for (Trial trial : trials) {
            classes.add(trial.classes(release.apply(trial)).toUri().toURL());
            configuration.append(trial.program(release.apply(trial)).configuration());
            trial.instances.remove(host.name());
        }
        if (nodes.containsKey(host)) {
            join(nodes.remove(host).stop());
        }
        ClassLoader loader = new URLClassLoader(classes.toArray(URL[]::new), Batch.class.getClassLoader());
        MurmurationNode node = host.launch(loader, configuration.toString(), directory.resolve(host.name()));
        nodes.put(host, node);
        each(trial -> {
            Form form = release.apply(trial);
            Instance instance = new Instance(host.name(), node, loader, trial.program(form));
            trial.instances.put(host.name(), instance);
            if (trial.edit.change().is(Change.Trait.UNSEEN_BY_NODES)
                    && form.equals(trial.edit.change().after())) {
                instance.avoidLeadership();
            }
        });
    }

    private void awaitOkToStop(Host host) {
        awaitBlockers(host, "holds " + host.name(), (trial, blockers) -> blockers.isEmpty());
    }

    /** Waits until each edit has been seen with the reasons against stopping a node that it should have. */
    private void awaitBlockers(Host host, String otherwise, BiPredicate<Trial, List<JsonNode>> expected) {
        Map<Trial, String> open = new HashMap<>();
        trials.forEach(trial -> open.put(trial, "no answer"));
        try {
            eventually(() -> {
                String printed = open.isEmpty() ? "" : okToStop(host);
                JsonNode answer = JSON.readTree(printed.substring(Math.max(0, printed.indexOf('{'))));
                for (Trial trial : List.copyOf(open.keySet())) {
                    List<JsonNode> blockers = answer.path("blockers")
                            .valueStream()
                            .filter(blocker -> blocker.path("group").isNull()
                                    || trial.program(trial.target)
                                            .owns(blocker.path("group").asText()))
                            .toList();
                    open.put(trial, answer.has("blockers") ? blockers.toString() : printed);
                    if (answer.has("blockers") && expected.test(trial, blockers)) {
                        open.remove(trial);
                    }
                }
                assertThat(open).isEmpty();
            });
        } catch (ConditionTimeoutException late) {
            open.forEach((trial, seen) -> fail(trial, new AssertionError("ok-to-stop " + otherwise + ": " + seen)));
        }
    }

    private String okToStop(Host host) {
        return hosts.admin("ok-to-stop --json --timeout 5s " + host.name()).printed();
    }

    /** Runs side by side, because each edit spends most of its time waiting. */
    private void each(Action action) {
        trials.stream()
                .map(trial -> CompletableFuture.runAsync(
                        () -> {
                            try {
                                action.on(trial);
                            } catch (Exception | AssertionError failure) {
                                fail(trial, failure);
                            }
                        },
                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void fail(Trial trial, Throwable failure) {
        String message = "-Dverdict.seed=" + seed + " -Dverdict.edits=" + trial.edit + " has failed at " + stage + ": "
                + failure + "\n" + trial.describe();
        System.out.println(message);
        failures.add(new AssertionError(message, failure));
        finish(trial);
    }

    private void finishIf(Predicate<Trial> done) {
        each(trial -> {
            if (done.test(trial)) {
                finish(trial);
            }
        });
    }

    private void finish(Trial trial) {
        trials.remove(trial);
        trial.instances.values().forEach(Instance::stop);
    }

    @Override
    public void close() {
        nodes.values().stream().map(MurmurationNode::stop).toList().forEach(Waits::join);
    }
}
