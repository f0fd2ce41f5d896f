package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.actor.cbor.Migrations;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rolls a migration in one step through three nodes under load, with the production codec. */
@Tag("slow")
final class RollingMigrationIT {

    private static final Duration LONG = Duration.ofSeconds(30);
    private static final String HERE = RollingMigrationIT.class.getName() + "$";

    record Euros(long euros) {}

    record Cents(long cents, Optional<String> note) {}

    /** Adds one euro, and replies with the balance in euros. */
    record Credit(String account) implements Command<Long> {}

    record Show(String account) implements Query<String> {}

    static final class ToCents extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            ObjectNode fields = (ObjectNode) json;
            return fields.put("cents", 100 * fields.remove("euros").asLong());
        }
    }

    private final Map<Integer, Replica<?>> replicas = new HashMap<>();
    private long balance;

    @Test
    void noCommandFailsAndTheOldVotersReadEveryResult(@TempDir Path directory) {
        var old = Group.of(
                "accounts",
                Entities.startingFrom(new Euros(0), Credit.class, Credit::account)
                        .answering(Show.class, Show::account, (account, show) -> account.toString())
                        .on(
                                Credit.class,
                                (was, credit, meta) -> Applied.of(new Euros(was.euros() + 1), was.euros() + 1))
                        .build());
        try (LocalCluster cluster = new LocalCluster(directory, 3)) {
            for (int n = 1; n <= 3; n++) {
                replicas.put(n, cluster.start(n, "disk").start(old));
            }
            credit(replicas.get(1));
            for (int n = 1; n <= 3; n++) {
                assertThat(accountOn(n)).isEqualTo(new Euros(balance).toString());
                int node = n;
                Replica<?> caller = replicas.get(n % 3 + 1);
                var upgraded =
                        CompletableFuture.supplyAsync(() -> upgrade(cluster, node), task -> new Thread(task).start());
                while (!upgraded.isDone()) {
                    credit(caller);
                }
                replicas.put(n, upgraded.join());
                assertThat(accountOn(n))
                        .isEqualTo(new Cents(100 * balance, n < 3 ? Optional.empty() : Optional.of("new")).toString());
                replicas.get(n)
                        .admin()
                        .transferLeadership("n" + n, LONG)
                        .toCompletableFuture()
                        .join();
                credit(caller);
            }
        }
    }

    private static Replica<?> upgrade(LocalCluster cluster, int node) {
        cluster.stop(node);
        Replica<?> replica = cluster.start(
                        node,
                        "disk",
                        "-D" + Aliases.PATH + ".\"" + HERE + "Cents\"=" + HERE + "Euros",
                        "-D" + Migrations.PATH + ".\"" + HERE + "Cents\"=" + HERE + "ToCents")
                .start(Group.of(
                        "accounts",
                        Entities.startingFrom(new Cents(0, Optional.empty()), Credit.class, Credit::account)
                                .answering(Show.class, Show::account, (account, show) -> account.toString())
                                .on(
                                        Credit.class,
                                        (was, credit, meta) -> Applied.of(
                                                new Cents(was.cents() + 100, Optional.of("new")),
                                                was.cents() / 100 + 1))
                                .build()));
        replica.ready().toCompletableFuture().join();
        return replica;
    }

    private void credit(Replica<?> caller) {
        assertThat(caller.ask(new Credit("a"), LONG).toCompletableFuture().join())
                .isEqualTo(++balance);
    }

    private String accountOn(int node) {
        return replicas.get(node)
                .query(new Show("a"), LONG)
                .toCompletableFuture()
                .join();
    }
}
