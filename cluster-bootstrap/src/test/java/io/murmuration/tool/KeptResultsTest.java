package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator finds and retries the results of effects that were set aside, on a node in this JVM. */
@Tag("extended")
final class KeptResultsTest {
    sealed interface Change extends Command<Void> {
        String wallet();
    }

    record TopUp(String wallet, String queue, long cents) implements Change {}

    record Credit(String wallet, long cents) implements Change {}

    record Charge(String wallet, long cents) {}

    record Wallet(long cents) {}

    record Join(String name) implements Command<Void> {}

    record Member(boolean active) {}

    private final AtomicInteger charges = new AtomicInteger();
    private volatile boolean fixed;
    private volatile boolean keyThrows;

    private Group<?> wallets() {
        var members = Entities.startingFrom(new Member(false), Join.class, Join::name)
                .on(Join.class, (member, join, meta) -> Applied.of(new Member(true)));
        var machine = Entities.startingFrom(new Wallet(0), Change.class, this::keyOf)
                .on(
                        TopUp.class,
                        (wallet, top, meta) -> Applied.of(new Wallet(wallet.cents() - 1))
                                .schedule("remind", Duration.ofDays(1), top)
                                .emit(top.queue(), new Charge(top.wallet(), top.cents())))
                .on(Credit.class, (wallet, credit, meta) -> {
                    if (!fixed) {
                        throw new IllegalStateException("the currency is unknown");
                    }
                    return Applied.of(new Wallet(wallet.cents() + credit.cents()));
                })
                .kind("members", members)
                .emitting(Charge.class)
                .rejectingOnException()
                .build();
        return Group.of("wallets", machine).handling(Charge.class, (charge, delivery) -> {
            charges.incrementAndGet();
            return CompletableFuture.completedStage(new Credit(charge.wallet(), charge.cents()));
        });
    }

    private String keyOf(Change change) {
        if (keyThrows) {
            throw new IllegalStateException("no key");
        }
        return change.wallet();
    }

    @Test
    void aKeptResultIsShownWithItsEntityAndRetriedWithoutItsHandler(@TempDir Path root) throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            Replica<?> replica = nodes.start("n1").start(wallets());
            result(replica.ask(new Join("ann"), LONG));
            result(replica.ask(new TopUp("ann", "cards", 500), LONG));
            result(replica.ask(new TopUp("bob", "cards", 70), LONG));
            result(replica.ask(new TopUp("bob", "c".repeat(250), 30), LONG)); // the id of its timer is a hash
            await().atMost(LONG).until(() -> result(replica.status()).timers() == 5);

            JsonNode ann = get(nodes, "ann");
            assertThat(ann.path("timers").findValuesAsText("state")).containsExactly("scheduled", "set aside");
            assertThat(ann.at("/timers/1/value/cents").asLong()).isEqualTo(500);
            assertThat(ann.path("incomplete")).isEmpty();
            assertThat(get(nodes, "bob").path("timers")).hasSize(3);
            assertThat(get(nodes, "ann --kind members").path("timers")).isEmpty();
            keyThrows = true;
            assertThat(get(nodes, "ann").at("/incomplete/0").asText()).isEqualTo("timers");
            keyThrows = false;

            fixed = true;
            nodes.run("n1", "timers retry", ann.at("/timers/1/name").asText()).exits(0);
            awaitCents(nodes, "ann", 499);
            nodes.follow("n1", nodes.awaitFinding("n1", "Timers are set aside"), "timers retry")
                    .exits(0);
            awaitCents(nodes, "bob", 98);

            assertThat(get(nodes, "ann").path("timers").findValuesAsText("name"))
                    .containsExactly("remind");
            assertThat(charges).hasValue(3);
        }
    }

    private static JsonNode get(AdminNodes nodes, String entity) {
        return nodes.run("n1", "entity get " + entity).exits(0).json();
    }

    private static void awaitCents(AdminNodes nodes, String wallet, long cents) {
        await().atMost(LONG).until(() -> get(nodes, wallet).at("/value/cents").asLong(), found -> found == cents);
    }
}
