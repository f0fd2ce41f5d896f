package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Three simulated members hold their work through a crash, and release it one member at a time. */
final class RollingReleaseOfHoldTest {
    record Rung(String names) implements TableProfile.FewEntities {}

    sealed interface Change {}

    record Order(String name) implements Change, Command<Void> {}

    record Ring(String name) implements Change, Command<Void> {}

    record Mail(String name) {}

    private final StateMachine<Entities<Rung>> machine = Entities.startingFrom(new Rung(""), Change.class, any -> "one")
            .on(
                    Order.class,
                    (rung, order, meta) -> Applied.of(new Rung(rung.names() + "."))
                            .schedule(order.name(), Duration.ofSeconds(1), new Ring(order.name()))
                            .emit("mail", new Mail(order.name())))
            .on(Ring.class, (rung, ring, meta) -> Applied.of(new Rung(rung.names() + ring.name())))
            .emitting(Mail.class)
            .build();
    private final MixedReleases.Release release = new MixedReleases.Release(machine, Set.of("Rung"), "Rung~1", "");
    private final MixedReleases group = new MixedReleases(release);
    private final List<String> mailed = new ArrayList<>();

    private void restart(SimNode node, HeldWork... held) {
        group.held = Set.of(held);
        group.start(node, release);
        group.pass(5_000);
    }

    private void order(String name) {
        assertThat(group.ask(group.leader(), new Order(name)).failure).isNull();
    }

    private void assertAllHave(String names) {
        group.pass(20_000);
        assertThat(group.nodes())
                .<Object>map(node ->
                        ((Entities<?>) node.machine().state()).find("one").orElseThrow())
                .containsOnly(new Rung(names));
    }

    @Test
    void workRunsOnceAndOnlyUnderALeaderWithoutTheHold() {
        group.handlers = any -> Group.of("g", machine).handling(Mail.class, (mail, delivery) -> {
            mailed.add(mail.name());
            return CompletableFuture.completedFuture(null);
        });
        group.nodes().forEach(node -> restart(node, HeldWork.TIMERS, HeldWork.EFFECTS));
        order("a");
        restart(group.leader(), HeldWork.TIMERS, HeldWork.EFFECTS);
        order("b");
        SimNode holding = group.leader();
        SimNode released =
                group.nodes().stream().filter(node -> !node.leads()).findFirst().orElseThrow();
        restart(released);
        assertAllHave("..");
        assertThat(mailed).isEmpty();

        assertThat(group.transferTo(released).failure).isNull();
        assertAllHave("..ab");
        assertThat(group.transferTo(holding).failure).isNull();
        order("c");
        assertAllHave("..ab.");
        assertThat(mailed).containsExactly("a", "b");

        group.nodes().forEach(this::restart);
        assertAllHave("..ab.c");
        assertThat(mailed).containsExactly("a", "b", "c");
    }
}
