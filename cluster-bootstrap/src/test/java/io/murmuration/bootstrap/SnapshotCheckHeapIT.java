package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.JvmChild;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifying a snapshot does not exhaust the heap, although a second copy of the state would. */
@Tag("slow")
@Tag("parallel")
final class SnapshotCheckHeapIT {

    /** With assignable fields, its decoded copy cannot share anything with it. */
    static final class Page {
        long[] zeros = new long[128];
    }

    record Library(List<String> texts, List<Page> pages) {}

    record Grow(int texts, int pages) implements Command<Boolean> {}

    /** The child JVM. Its texts take 95 MB and as much again encoded; its pages take 160 MB. */
    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            Replica<Library> library = node.start(Group.of(
                    "library",
                    StateMachine.startingFrom(new Library(List.of(), List.of()))
                            .on(
                                    Grow.class,
                                    (state, grow, meta) -> Applied.of(
                                            new Library(
                                                    IntStream.range(0, grow.texts())
                                                            .mapToObj(i -> i + "x".repeat(1_000))
                                                            .toList(),
                                                    Stream.generate(Page::new)
                                                            .limit(grow.pages())
                                                            .toList()),
                                            true))
                            .covering(Grow.class)));
            JvmChild.serve(request -> switch (request) {
                case "texts" ->
                    library.ask(new Grow(90_000, 0), TallyNodes.LONG).thenApply(String::valueOf);
                case "pages" ->
                    library.ask(new Grow(0, 150_000), TallyNodes.LONG).thenApply(String::valueOf);
                case "clear" -> library.ask(new Grow(0, 0), TallyNodes.LONG).thenApply(String::valueOf);
                case "snapshot" ->
                    CompletableFuture.runAsync(library.admin()::requestSnapshot).thenApply(none -> "done");
                case "explain" ->
                    library.explain().thenApply(said -> said.describe().replace('\n', ' '));
                default -> library.status().thenApply(Object::toString);
            });
            JvmChild.ready("");
        });
    }

    @Test
    void sharesElementsWithTheStateOrGivesUpInTime() throws Exception {
        try (JvmCluster cluster = JvmCluster.create()) {
            JvmNode node = new TallyNodes(cluster, SnapshotCheckHeapIT.class, 1, "n1").get(1);
            node.options("-Xmx280m", "-XX:+ExitOnOutOfMemoryError");
            cluster.run(() -> {
                node.start();
                TallyNodes.answer(node, "texts");
                TallyNodes.answer(node, "snapshot");
                await().atMost(TallyNodes.LONG).until(() -> TallyNodes.status(node, "snapshot") > 0);

                TallyNodes.answer(node, "clear");
                TallyNodes.answer(node, "pages");
                TallyNodes.answer(node, "snapshot");
                await().atMost(TallyNodes.LONG)
                        .until(() ->
                                node.ask("explain").join().contains("too small to decode and verify it; raise -Xmx"));
                assertThat(TallyNodes.answer(node, "clear")).isEqualTo("true");
            });
        }
    }
}
