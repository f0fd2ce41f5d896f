package io.murmuration.compatibility.release;

import io.murmuration.Group;
import io.murmuration.Indexed;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.JvmChild;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/** A node as a child JVM. It uses only the release's API, so it runs on either build. */
@SuppressWarnings("deprecation") // also runs on the releases
final class UpgradeNode {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Which ids were added, and a hash over the order in which the fold saw the labels of each. */
    record Ids(SortedSet<Long> ids, long labelsHash) {}

    record Add(long id, Set<String> labels) implements Command<Set<String>> {}

    private UpgradeNode() {}

    public static void main(String[] options) {
        StateMachine<Ids> machine = StateMachine.startingFrom(new Ids(new TreeSet<>(), 0))
                .on(Add.class, (state, add, meta) -> {
                    SortedSet<Long> ids = new TreeSet<>(state.ids());
                    return ids.add(add.id())
                            ? Applied.of(
                                    new Ids(
                                            ids,
                                            31 * state.labelsHash()
                                                    + List.copyOf(add.labels()).hashCode()),
                                    new LinkedHashSet<>(add.labels()))
                            : Applied.rejected(state, "applied twice");
                })
                .covering(Add.class);
        MurmurationNode.run(options, node -> {
            Replica<Ids> replica = node.start(Group.of("ids", machine));
            JvmChild.serve(request -> answer(replica, request.split(" ", -1)));
            JvmChild.ready("");
        });
    }

    private static CompletionStage<String> answer(Replica<Ids> replica, String[] words) {
        return switch (words[0]) {
            case "add" -> add(replica, words[1], Set.of("c", "b", "a" + words[1]));
            case "add-sorted" -> add(replica, words[1], new TreeSet<>(List.of("c", "b")));
            case "add-ordered" -> add(replica, words[1], new LinkedHashSet<>(List.of("c", "b", "a")));
            case "read" ->
                replica.readIndexed(state -> state.labelsHash() + " " + state.ids(), TIMEOUT)
                        .thenApply(Indexed::value);
            case "verify" ->
                replica.verify(TIMEOUT).thenApply(result -> result.differing() + " " + result.unanswered());
            case "lead" -> replica.transferLeadership(words[1], TIMEOUT).thenApply(Object::toString);
            default -> replica.status().thenApply(Object::toString);
        };
    }

    private static CompletionStage<String> add(Replica<Ids> replica, String id, Set<String> labels) {
        return replica.ask(new Add(Long.parseLong(id), labels), TIMEOUT)
                .handle((reply, failure) -> failure == null ? "done " + reply : "failed " + failure);
    }
}
