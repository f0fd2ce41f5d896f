package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Runs the code samples of the pages on membership, troubleshooting, reads and multiple groups. */
final class GroupSamplesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final ActorTestKit KIT = ActorTestKit.create("samples", config());

    sealed interface Change extends Command<Long> permits Add {}

    record Add(long amount) implements Change {}

    private final StateMachine<Long> machine = StateMachine.startingFrom(0L)
            .fold(Add.class, (count, add) -> count + add.amount())
            .covering(Change.class);
    private final ActorSystem<?> system = KIT.system();

    private static Config config() {
        return ConfigFactory.parseString("murmuration { node = n1, members = [n1], election-timeout = 50 ms\n"
                        + "journal-plugin = \"" + PersistenceTestKitPlugin.PluginId() + "\"\n"
                        + "snapshot-plugin = \"" + PersistenceTestKitSnapshotPlugin.PluginId() + "\" }\n"
                        + "pekko.actor.provider = local")
                .withFallback(PersistenceTestKitPlugin.config())
                .withFallback(PersistenceTestKitSnapshotPlugin.config())
                .withFallback(ConfigFactory.load());
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private Replica<Long> start(String group) {
        return Murmuration.get(system).start(Group.of(group, machine));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    CompletionStage<String> make(Replica<?> replica, List<String> voters) {
        return replica.admin()
                .members()
                .set(voters, Duration.ofMinutes(5))
                .handle((members, failure) -> failure == null
                        ? "The voters are " + members.voters() + "."
                        : failure instanceof DeclinedException
                                ? "Nothing was changed: " + failure.getMessage()
                                : "Not known, or not now: " + failure.getMessage());
    }

    @Test
    void settingTheCurrentMembersSucceedsWithoutAChange() {
        Replica<Long> counter = start("settled");

        assertThat(join(make(counter, List.of("n1")))).isEqualTo("The voters are [n1].");
    }

    @Test
    void addingASilentNodeIsDeclinedAndTheStatusShowsTheWait() {
        Replica<Long> counter = start("declined");

        AtomicReference<CompletionStage<String>> said = new AtomicReference<>(make(counter, List.of("n1", "n2")));
        Awaitility.await().atMost(TIMEOUT).until(() -> {
            orderAgainIfGivenUp(counter, said);
            CompletionStage<String> waitsFor =
                    counter.status().thenApply(status -> Objects.requireNonNullElse(status.change(), "no change"));
            return join(waitsFor)
                    .equals("To set the members to n1, n2: Waiting for a reply from n2, which must start this group.");
        });

        assertThat(join(said.get())).startsWith("Nothing was changed: n2 did not answer");
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> join(counter.status()).members().equals(List.of("n1")));
    }

    /** The change is abandoned after 20 T, so a pause of this test could hide what it was waiting for. */
    private void orderAgainIfGivenUp(Replica<Long> counter, AtomicReference<CompletionStage<String>> said) {
        if (said.get().toCompletableFuture().isDone()) {
            said.set(make(counter, List.of("n1", "n2")));
        }
    }

    CompletionStage<List<String>> whatIsWrong(Replica<?> replica) {
        return replica.explain()
                .thenApply(said -> said.findings().stream() // none if all is well
                        .map(finding -> finding.kind() + ": " + finding.message())
                        .toList());
    }

    @Test
    void explainReportsWhatAMembershipChangeWaitsFor() {
        Replica<Long> counter = start("explained");
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> join(counter.explain()).findings().stream()
                        .allMatch(finding -> finding.kind() == Finding.Kind.CPU_STARVED));

        AtomicReference<CompletionStage<String>> said = new AtomicReference<>(make(counter, List.of("n1", "n2")));

        String waits = "To set the members to n1, n2: Waiting for a reply from n2, which must start this group.";
        Awaitility.await().atMost(TIMEOUT).until(() -> {
            orderAgainIfGivenUp(counter, said);
            return join(whatIsWrong(counter)).contains("MEMBERS_CHANGING: " + waits);
        });
        assertThat(join(said.get())).startsWith("Nothing was changed: n2 did not answer");
    }

    @Test
    void readsWhatWasAcknowledged() {
        Replica<Long> counter = start("reads");
        join(counter.ask(new Add(5), TIMEOUT));

        // sample reads begins
        CompletionStage<Long> now = counter.read(count -> count); // linearizable
        CompletionStage<Indexed<Long>> at = counter.readIndexed(count -> count, Duration.ofSeconds(10)); // indexed
        CompletionStage<Indexed<Long>> here = counter.readLocal(count -> count); // local, possibly stale
        // sample reads ends

        assertThat(join(now)).isEqualTo(5);
        assertThat(join(at).value()).isEqualTo(5);
        assertThat(join(here).index()).isLessThanOrEqualTo(join(at).index());
    }

    @Test
    void groupsAreStartedAndStoppedOneByOne() {
        Murmuration node = Murmuration.get(system);
        List<Replica<Long>> branches = new ArrayList<>();
        for (String town : List.of("oslo", "rome", "york")) {
            branches.add(node.start(Group.of("branch-" + town, machine)));
        }

        CompletionStage<Void> stopped = node.stop("branch-oslo"); // the disk stays; start takes it up again

        join(stopped);
        assertThat(node.replicas()).containsAll(branches.subList(1, 3)).doesNotContain(branches.get(0));
        assertThat(join(branches.get(2).ask(new Add(7), TIMEOUT))).isEqualTo(7);
        assertThat(join(start("branch-oslo").ask(new Add(3), TIMEOUT))).isEqualTo(3);
    }
}
