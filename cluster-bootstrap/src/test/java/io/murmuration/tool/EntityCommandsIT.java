package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the command line shows of a group of entities. */
@Tag("extended")
@Tag("parallel")
final class EntityCommandsIT {

    private static volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

    /** Decoding the entity "b" waits for the gate. */
    record Named(String name) {
        Named {
            if (name.equals("b")) {
                gate.join();
            }
        }
    }

    record Create(String name) implements Command<Named> {}

    @Test
    void showsTheTableAndTheProgressOfItsHash(@TempDir Path root) throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            MurmurationNode node = nodes.start("n1");
            result(node.start(counter("plain")).ask(new AdminNodes.Add(1), LONG));
            Replica<Entities<Named>> names = node.start(Group.of(
                    "names",
                    Entities.startingFrom(new Named(""), Create.class, Create::name)
                            .fold(Create.class, (none, create) -> new Named(create.name()))
                            .build()));
            Stream.of("a", "b", "c").forEach(name -> result(names.ask(new Create(name), LONG)));

            assertThat(nodes.run("n1", "status").exits(0).out())
                    .containsPattern("HEALTH +ENTITIES +STORAGE\\R")
                    .containsPattern("names .* ok +3 +heap\\R")
                    .containsPattern("plain .* ok +- +-\\R");
            assertThat(nodes.run("n1", "status --group plain").exits(0).out()).doesNotContain("ENTITIES");
            assertThat(nodes.run("n1", "explain").exits(0).out()).containsOnlyOnce("in the heap holds 3 entities");

            gate = new CompletableFuture<>();
            try {
                // A repeated comparison waits behind the first one's job, and has hashed none.
                await().pollInSameThread().atMost(LONG).untilAsserted(() -> {
                    CommandRun verify =
                            nodes.run("n1", "verify --group names --timeout 2s").exits(1);
                    assertThat(verify.err()).containsPattern("their states: n1 has hashed [01] of 3 entities\\.");
                    assertThat(verify.out()).containsPattern("still hashing its state \\([01] of 3 entities\\)");
                });
            } finally {
                gate.complete(null);
            }
            nodes.run("n1", "verify --group names").exits(0);
        }
    }
}
