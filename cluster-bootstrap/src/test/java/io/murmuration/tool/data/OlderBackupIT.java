package io.murmuration.tool.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeOptions;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.tool.OfflineCli;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two nodes start from a backup of entities from below the floor, and activate the floor. */
final class OlderBackupIT extends DataFiles {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final List<String> MEMBERS = List.of("n1", "n2");
    private static final String GROUP = layout(0).name();
    private static final Index<Book, String> TITLE = Index.of("title", Book.class, Book::title);

    record Book(String title) {}

    record Rename(String book, String title) implements Command<Void> {}

    record Titles() implements Query<RowPage<Book>> {}

    private final List<Integer> ports = FreePorts.take(MEMBERS.size());
    private final List<MurmurationNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.stream().map(MurmurationNode::stop).toList().forEach(OlderBackupIT::join);
        nodes.clear();
    }

    @Test
    void anIndexIsBuiltForEntitiesFromBeforeThereWereRows() throws IOException {
        restore(books().build(), FeatureLevel.PENDING_WORK);

        Replica<?> books = start(indexed(TITLE)).getFirst();

        await().atMost(LONG)
                .ignoreExceptions()
                .until(() -> join(books.query(new Titles())).values().equals(List.of(new Book("Title"))));
        assertThat(join(books.status()).featureLevel()).isEqualTo(FeatureLevel.FLOOR);
        assertThat(join(books.admin().verify(LONG)).consistent()).isTrue();
    }

    @Test
    void membersWithoutAHashTakeNoCommandUntilThatIsAccepted() throws IOException {
        restore(indexed(TITLE), FeatureLevel.CHECKED_REPLAY);
        StateMachine<?> changed =
                indexed(Index.of("title", Book.class, book -> book.title().length()));

        List<Replica<?>> waiting = start(changed);
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(waiting)
                        .anySatisfy(member -> assertThat(join(member.explain()).toString())
                                .contains(
                                        "n1: An index does not match", "accept-missing-hashes = [\"" + GROUP + "\"]")));
        assertThat(waiting.getFirst().ask(new Rename("b", "Refused"), Duration.ofSeconds(1)))
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(NotAppliedException.class);
        assertThat(join(waiting.getFirst().status()).featureLevel()).isEqualTo(FeatureLevel.CHECKED_REPLAY);
        stop();

        Replica<?> accepted =
                start(changed, "-Dmurmuration.accept-missing-hashes.0=pur*").getFirst();
        join(accepted.ask(new Rename("b", "Accepted"), LONG));
        assertThat(join(accepted.status()).featureLevel()).isEqualTo(FeatureLevel.FLOOR);
    }

    private static EntityBuilder<Book> books() {
        return Entities.startingFrom(new Book(""), Rename.class, Rename::book)
                .on(Rename.class, (book, rename, meta) -> Applied.of(new Book(rename.title())));
    }

    private static StateMachine<?> indexed(Index<Book, ?> index) {
        return books().index(index)
                .pagingRows(Titles.class, query -> index.all(), (page, query) -> page)
                .build();
    }

    private void restore(StateMachine<?> release, int level) throws IOException {
        Path backup;
        try (Application application = Application.start(release, getClass().getClassLoader())) {
            FoldedService old = new FoldedService(application, layout(0), new Random(1), level);
            old.ask(0, null, new Rename("a", "Title"));
            backup = old.backUp(next());
        }
        for (String node : MEMBERS) {
            OfflineCli.run("restore", backup, "--data-dir", folder.resolve(node), "--node", node, "--members", "n1,n2")
                    .succeeded();
        }
    }

    private List<Replica<?>> start(StateMachine<?> release, String... options) {
        for (String node : MEMBERS) {
            nodes.add(new NodeOptions(node, "n1,n2", folder.resolve(node))
                    .addresses(ports)
                    .withoutManagement()
                    .with(options)
                    .start());
        }
        return nodes.stream()
                .<Replica<?>>map(node -> node.start(Group.of(GROUP, release)))
                .toList();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
