package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.Installation.LONG;
import static io.murmuration.bootstrap.Installation.await;
import static io.murmuration.bootstrap.Installation.result;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.lending.Library.Borrow;
import com.example.library.Library;
import com.example.loans.Library.Lend;
import com.example.loans.Library.Lent;
import com.example.loans.Library.Loan;
import com.example.loans.Library.Ping;
import com.example.loans.Library.Shelf;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.StateComparison;
import io.murmuration.tool.OfflineCli;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes move through three releases of an application, with the data that the earlier ones wrote. */
@Tag("extended")
@Tag("parallel")
class EvolutionIT {
    private static final String GROUP = "library";

    private final Set<Lent> delivered = ConcurrentHashMap.newKeySet();
    private Installation nodes;

    @BeforeEach
    void prepare(@TempDir Path root) {
        nodes = new Installation(root);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Murmuration boot(String node, String release, String members) {
        return nodes.boot(node, ConfigFactory.parseResources(release + ".conf"), "--members", members);
    }

    /** The first two releases deliver nothing, so their effects stay in the snapshots. */
    private Replica<?> first(String node) {
        return boot(node, "library", "n1,n2")
                .start(Group.of(GROUP, Library.machine())
                        .handling(Library.Lent.class, (lent, delivery) -> new CompletableFuture<>()));
    }

    private Replica<?> renamed(String node) {
        return boot(node, "lending", "n1,n2")
                .start(Group.of(GROUP, com.example.lending.Library.machine())
                        .handling(
                                com.example.lending.Library.Lent.class, (lent, delivery) -> new CompletableFuture<>()));
    }

    private Replica<Shelf> migrated(String node, String members) {
        return boot(node, "loans", members)
                .start(Group.of(GROUP, com.example.loans.Library.machine())
                        .handling(
                                Lent.class,
                                (lent, delivery) ->
                                        CompletableFuture.completedFuture(lent).thenAccept(delivered::add)));
    }

    @Test
    void upgradesNodeByNodeAndRestoresAnOldBackup() throws IOException {
        Replica<?> n1 = first("n1");
        Replica<?> n2 = first("n2");
        result(n1.ask("first", lend("Emma"), LONG));
        snapshot(n1);
        snapshot(n2);
        result(n1.ask(lend("Ulysses"), LONG));
        Path backup = Tokens.backUp(n1, nodes, "backup");

        nodes.stop("n2");
        aliasesChangeNothing(n1, renamed("n2"));

        nodes.stop("n2");
        Replica<Shelf> upgraded = migrated("n2", "n1,n2");
        onlyOldCommandsPass(n1, upgraded);

        nodes.stop("n1");
        Replica<Shelf> last = migrated("n1", "n1,n2");
        await(() -> assertThat(upgraded.ask(new Lend("Dune", "cem", 3), LONG)).succeedsWithin(LONG));
        assertThat(result(last.read(Shelf::loans)))
                .containsOnlyKeys("Emma", "Ulysses", "Walden", "n1", "n2", "Dune")
                .containsEntry("Emma", new Loan("ann", 7))
                .containsEntry("Walden", new Loan("ben", 7));
        assertConsistent(last);

        nodes.stop("n1", "n2");
        restores(backup);
    }

    private static void aliasesChangeNothing(Replica<?> old, Replica<?> renamed) {
        var brief = com.example.lending.Library.Term.BRIEF;

        assertThat(result(renamed.ask("first", new Borrow("Emma", "ann", brief), LONG)))
                .isEqualTo(new com.example.lending.Library.Loan("ann", brief));
        result(renamed.ask(new Borrow("Walden", "ben", brief), LONG));
        assertConsistent(old);
    }

    private static void onlyOldCommandsPass(Replica<?> old, Replica<Shelf> upgraded) {
        result(upgraded.readIndexed(Shelf::loans, LONG));
        for (String leader : List.of("n2", "n1")) {
            await(() -> {
                if (!leader.equals(result(old.status()).leader())) {
                    assertThat(old.admin().transferLeadership(leader, LONG)).succeedsWithin(LONG);
                }
            });
            // The command is applied, although the old node cannot read an upgraded leader's reply.
            old.ask(lend(leader), LONG);
            await(() -> assertThat(result(upgraded.read(Shelf::loans))).containsKey(leader));
            assertThat(failure(upgraded.ask(new Lend("Dune", "cem", 3), LONG)))
                    .isInstanceOf(NotAppliedException.Overloaded.class);
        }
    }

    private void restores(Path backup) throws IOException {
        nodes.wipe("n1");
        delivered.clear();
        OfflineCli.run("restore", backup, "--data-dir", nodes.directory("n1"), "--node", "n1", "--members", "n1")
                .succeeded();
        Replica<Shelf> restored = migrated("n1", "n1");
        GroupClient remote =
                boot("n3", "loans", "n1").client(GROUP, com.example.loans.Library.Change.class, Ping.class);
        Loan loan = new Loan("ann", 7);

        assertThat(result(restored.readIndexed(Shelf::loans, LONG)).value())
                .isEqualTo(Map.of("Emma", loan, "Ulysses", loan));
        await(() -> assertThat(delivered).containsOnly(new Lent("Emma", loan), new Lent("Ulysses", loan)));
        assertThat(failure(remote.ask(new Lend("Emma", "cem", 3), LONG)))
                .isInstanceOfSatisfying(
                        NotAppliedException.Rejected.class,
                        no -> assertThat(no.value(Loan.class)).contains(loan));
        assertThat(result(remote.ask(new com.example.loans.Library.Expire("Emma"), LONG)))
                .isSameAs(Done.done());
        assertThat(result(remote.query(new Ping(), LONG))).isSameAs(Done.done());
    }

    private static Library.Lend lend(String book) {
        return new Library.Lend(book, "ann", Library.Term.SHORT);
    }

    private static void snapshot(Replica<?> replica) {
        long applied = result(replica.readIndexed(state -> state, LONG)).index();
        replica.admin().requestSnapshot();
        await(() -> assertThat(result(replica.status()).snapshot()).isGreaterThanOrEqualTo(applied));
    }

    /** Also decodes every pending timer and effect. */
    private static void assertConsistent(Replica<?> replica) {
        StateComparison comparison = result(replica.admin().verify(LONG));
        assertThat(comparison.hashes()).hasSize(2);
        assertThat(comparison.differing()).isEmpty();
    }

    private static Throwable failure(CompletionStage<?> stage) {
        return result(stage.handle((reply, failure) -> failure));
    }
}
