package io.murmuration.compatibility.life.verdict;

import static io.murmuration.compatibility.life.Waits.TIMEOUT;
import static io.murmuration.compatibility.life.Waits.eventually;
import static io.murmuration.compatibility.life.Waits.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.DeclinedException;
import io.murmuration.GroupAdmin;
import io.murmuration.compatibility.life.Builds;
import io.murmuration.compatibility.life.Hosts;
import io.murmuration.compatibility.life.verdict.Change.Trait;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/** One edit on its way through a {@link Batch}: its releases, its verdicts, and what each stage must achieve. */
final class Trial {
    final Edit edit;
    final Map<String, Instance> instances = new TreeMap<>();
    /** The edited release, or the one that the advice has led to. */
    Form target;

    private final String name;
    private final Change change;
    private final Builds builds;
    private final Hosts hosts;
    private final Random random;
    private final Writes writes;
    private final Reads reads;
    private final Map<Form, Path> compiled = new HashMap<>();
    /** The first is that of the edited release, and the last that of the target. */
    private final List<Report> reports = new ArrayList<>();

    private boolean indexMayBeRebuilt;

    Trial(String name, Edit edit, long seed, Builds builds, Hosts hosts) {
        this.name = name;
        this.edit = edit;
        this.change = edit.change();
        this.target = change.after();
        this.builds = builds;
        this.hosts = hosts;
        this.random = new Random(seed + edit.toString().hashCode());
        Model model = new Model();
        this.writes = new Writes(model, edit.place(), random);
        this.reads = new Reads(model, edit.place());
    }

    Program program(Form form) {
        return new Program(name, edit, form);
    }

    Path classes(Form form) {
        return compiled.computeIfAbsent(form, any -> program(form).compile(builds));
    }

    /** Stores values, checks the edit against a backup of them, and follows the advice. */
    void check(Path directory) {
        Mix mix = new Mix(List.copyOf(instances.values()), change.before(), true);
        mix.serving().forEach(instance -> join(instance.client.ready()));
        use(mix, mix.serving().get(0), change.is(Trait.EXTRA_IN_USE));
        if (change.is(Trait.EXTRA_IN_USE) && change.before().hasExtra && edit.place() != Place.INITIAL) {
            writes.putExtraOnEachShard(mix);
        }
        Path backup = directory.resolve(name + ".backup");
        hosts.admin("backup " + selector() + " --out " + backup).succeeds();
        Report first = check(backup, change.after());
        assertThat(first.isSafe() || !change.is(Trait.SAFE))
                .as("the edit that the guide allows is called safe")
                .isTrue();
        assertThat(first.allowsRollback() || !change.is(Trait.REVERSIBLE))
                .as("a rollback is called possible, because the stored bytes stay the same")
                .isTrue();
        for (Change.Remedy remedy : change.remedies()) {
            if (last().advises(remedy.advice())) {
                target = remedy.corrected();
                check(backup, target);
            }
        }
        if (!last().allowsRollout(!target.has(Form.Feature.OTHER_INITIAL))) {
            // The key depends on the whole value, so a migration that drops a part of it leads to another entity.
            boolean movesKeys = edit.place() == Place.KEY && target.dropsExtra;
            assertThat(last().advisesUndo() && (movesKeys || !change.is(Trait.FEASIBLE)))
                    .as("the advice can be followed")
                    .isTrue();
            target = change.before();
        }
        writes.put(mix, pick(mix), change.is(Trait.EXTRA_IN_USE), Calls.SERVED); // This one is only in the log.
    }

    private Report check(Path backup, Form form) {
        reports.add(Report.of(backup, classes(form), program(form).mainClass()));
        return last();
    }

    private Report last() {
        return reports.get(reports.size() - 1);
    }

    /** Whether the node with the edited release must hold up the rollout. */
    boolean mustHalt() {
        return reports.get(0).findsUnreadableValues();
    }

    boolean isUndone() {
        return target.equals(change.before());
    }

    boolean allowsRollback() {
        return last().allowsRollback();
    }

    /** One node has got the edited release, whatever its verdict. */
    void canary(String host) {
        if (reports.get(0).isSafe()) {
            lead(instances.get(host), !edit.sharded() && edit.place() != Place.TIMER);
            restarted(host);
            return;
        }
        Instance canary = instances.get(host);
        List<Instance> others =
                instances.values().stream().filter(any -> !any.equals(canary)).toList();
        Mix healthy = new Mix(others, change.before(), true);
        if (change.is(Trait.UNSEEN_BY_NODES)) {
            lead(others.get(0), true);
        } else {
            Mix all = new Mix(List.copyOf(instances.values()), change.after(), false);
            reads.values(all, canary, Calls.REFUSABLE);
            writes.put(all, canary, false, Calls.REFUSABLE);
            if (canary.program.isIndexed()) {
                reads.index(canary, Calls.REFUSABLE);
            }
        }
        use(healthy, others.get(0), change.is(Trait.EXTRA_IN_USE));
    }

    /** A node has got the target or the previous release. It leads if it can, and all three must serve. */
    void restarted(String host) {
        Instance instance = instances.get(host);
        Mix mix = new Mix(List.copyOf(instances.values()), target, last().isSafe());
        boolean isNew = !instance.form().equals(change.before());
        indexMayBeRebuilt |= isNew
                && (target.has(Form.Feature.OTHER_INDEX_FUNCTION)
                        || !mix.any(form -> program(form).isIndexed()));
        join(instance.client.ready());
        lead(instance, mix.isUniform());
        if (isNew && mix.isUniform()) {
            last().rebuild()
                    .ifPresent(
                            command -> hosts.admin(command + " " + selector()).succeeds());
        }
        use(mix, instance, mix.isSafe() || target.hasExtra);
    }

    /** A leader may decline a node that has already had to give way, which a timer or the balancer can cause. */
    private void lead(Instance instance, boolean must) {
        for (GroupAdmin group : instance.admins()) {
            eventually(() -> {
                try {
                    join(group.transferLeadership(instance.host, TIMEOUT));
                } catch (RuntimeException failure) {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    assertThat(!must && cause instanceof DeclinedException)
                            .as("%s must lead: %s", instance, cause)
                            .isTrue();
                }
            });
        }
    }

    /** Writes what both releases can hold first, because anything else may move the leadership. */
    private void use(Mix mix, Instance first, boolean extra) {
        writes.put(mix, first, false, Calls.SERVED);
        writes.raise(mix, first);
        writes.put(mix, first, extra, Calls.SERVED);
        writes.put(mix, pick(mix), extra && random.nextBoolean(), Calls.SERVED);
        writes.raise(mix, pick(mix));
        for (Instance instance : mix.serving()) {
            writes.count(mix, instance);
            reads.values(mix, instance, Calls.SERVED);
            if (instance.program.isIndexed()) {
                reads.index(instance, ofIndex(mix));
            }
        }
        if (edit.place().isSentByCallers()) {
            reads.replies(new Mix(mix.serving(), target, reports.isEmpty() || last().isSafe()), first, Calls.SERVED);
        } else if (edit.place() == Place.TIMER) {
            writes.clearNotes(first);
            reads.timers(mix, pick(mix));
        } else if (edit.place() == Place.EFFECT) {
            reads.effects(List.copyOf(instances.values()));
        }
        if (random.nextBoolean()) {
            first.snapshot();
        }
    }

    /** An index stays while a running voter declares it, but a shard may pass a query to any of its replicas. */
    private Calls ofIndex(Mix mix) {
        if (edit.place() == Place.INDEX && !indexMayBeRebuilt) {
            return Calls.SERVED;
        }
        boolean stays = change.before().has(Form.Feature.INDEXED) && !indexMayBeRebuilt && !edit.sharded();
        if (stays && !reports.isEmpty()) {
            return Calls.SERVED;
        }
        return mix.isUniform() ? Calls.SERVED_LATER : Calls.REFUSABLE;
    }

    private Instance pick(Mix mix) {
        return mix.serving().get(random.nextInt(mix.serving().size()));
    }

    private String selector() {
        return (edit.sharded() ? "--service " : "--group ") + name;
    }

    /** What a failure prints. */
    String describe() {
        StringBuilder text = new StringBuilder();
        reports.forEach(report -> text.append("check-release:\n").append(report.printed()));
        for (Instance instance : instances.values()) {
            instance.replicas().stream()
                    .flatMap(replica -> join(replica.explain()).findings().stream())
                    .map(finding -> instance + " " + finding.kind() + ": " + finding.message() + "\n")
                    .distinct()
                    .forEach(text::append);
        }
        return text.toString();
    }
}
