package io.murmuration.projection;

import static io.murmuration.projection.Nodes.LONG;
import static io.murmuration.projection.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.DeclinedException;
import io.murmuration.Group;
import io.murmuration.PurgeResult;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("extended")
final class PurgeIT {
    private static final String KEY = "!QzXw7Kj";
    private static final String DELETED = "Vb9HgTy4Lm";
    private static final String OVERWRITTEN = "Rp2NcUe8Ws";

    /** Stores or deletes a second person with the same data. Only its results hold that data. */
    record Twin(boolean exists) implements Command<Void> {}

    @TempDir
    Path folder;

    @Test
    void removesDeletedDataFromEveryMemberOnlyOnceAllAreThere() throws IOException {
        var twins = Entities.startingFrom(0, Twin.class, twin -> "twin")
                .calling(People.Change.class)
                .onRows(Twin.class, (none, rows, twin, meta) -> {
                    Command<?> change =
                            twin.exists() ? new People.Rename(KEY + 2, DELETED) : new People.Forget(KEY + 2);
                    rows.call(change);
                    return Applied.of(none);
                });
        var group = Group.of("people", People.builder().kind("twins", twins).build());
        try (Nodes nodes = new Nodes(folder, 3)) {
            var replicas = IntStream.rangeClosed(1, 3)
                    .mapToObj(n -> nodes.start(n, n == 2 ? "heap" : "disk").start(group))
                    .toList();
            var first = replicas.get(0);
            await().atMost(LONG).until(() -> join(first.status()).featureLevel() >= 7);
            join(first.ask(new Twin(true), LONG));
            join(first.ask(new People.Rename(KEY, DELETED), LONG));
            join(first.ask(new People.Rename("stays", OVERWRITTEN), LONG));
            replicas.forEach(replica -> join(replica.admin().backup(LONG)));
            join(first.ask(new Twin(false), LONG));
            join(first.ask(new People.Forget(KEY), LONG));
            join(first.ask("key", new People.Rename("stays", "kept"), LONG));
            replicas.forEach(replica -> join(replica.admin().snapshot(LONG)));
            assertThat(People.filesWith(DELETED, nodes.directory(3)))
                    .anyMatch(file -> file.endsWith(".sst"))
                    .anyMatch(file -> file.startsWith("journal"));
            assertThat(People.filesWith(KEY, nodes.directory(1))).anyMatch(file -> file.contains("MANIFEST"));

            nodes.stop(3);
            assertThatThrownBy(() -> join(first.admin().purge(Duration.ofSeconds(4))))
                    .hasCauseInstanceOf(DeclinedException.class)
                    .hasMessageContaining("n3: ");
            nodes.start(3, "disk").start(group);
            PurgeResult result = join(first.admin().purge(LONG));

            assertThat(result.nodes()).containsExactly("n1", "n2", "n3");
            assertThat(result.holders()).containsOnlyKeys("keys", "backups");
            for (String text : List.of(KEY, DELETED, OVERWRITTEN)) {
                assertThat(People.filesWith(text, folder)).as(text).isEmpty();
            }
            assertThat(join(nodes.start(1, "disk").start(group).query(new People.Show("stays"), LONG))
                            .name())
                    .isEqualTo("kept");
        }
    }

    @Test
    @Tag("slow")
    void theHoldersThatItNamesExpireInAnIdleGroup() throws IOException {
        var group = Group.of(
                "name",
                StateMachine.startingFrom(new People.Person("", 0))
                        .on(
                                People.Rename.class,
                                (person, rename, meta) -> Applied.of(new People.Person(rename.name(), 0), person.name())
                                        .publish(person))
                        .publishing(People.Person.class, Duration.ofSeconds(20), 1 << 20)
                        .retainingKeys(Duration.ofSeconds(25), 1 << 20)
                        .covering(People.Rename.class));
        try (Nodes nodes = new Nodes(folder, 2)) {
            var first = nodes.start(1, "disk").start(group);
            var second = nodes.start(2, "heap").start(group);
            await().atMost(LONG).until(() -> join(first.status()).featureLevel() >= 6);
            join(second.ask(new People.Rename("", OVERWRITTEN), LONG));
            join(second.ask("key", new People.Rename("", "new"), LONG));
            assertThat(join(first.admin().purge(LONG)).holders())
                    .containsOnlyKeys("events", "keys", "replies", "backups");
            assertThat(People.filesWith(OVERWRITTEN, folder)).isNotEmpty();

            // The events alone would cause fewer ticks.
            long purged = join(first.readLocal(state -> 0)).index();
            await().atMost(LONG).until(() -> join(first.readLocal(state -> 0)).index() >= purged + 6);
            await().atMost(LONG)
                    .until(() ->
                            join(first.admin().purge(LONG)).holders().keySet().equals(Set.of("backups")));
            assertThat(People.filesWith(OVERWRITTEN, folder)).isEmpty();
        }
    }
}
