package io.murmuration.actor.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Members;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class ReplicaLifecycleTest {
    /** The arguments of all calls to the host and the actors. */
    private final List<Object> effects = new ArrayList<>();

    private int runs;

    private ReplicaLifecycle started(@Nullable Supplier<Collection<String>> contacts) {
        ReplicaLifecycle lifecycle = new ReplicaLifecycle(
                new StartMode(false, false, false, false, contacts), recording(ReplicaLifecycle.Host.class));
        lifecycle.start();
        return lifecycle;
    }

    private <T> T recording(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> call(method, arguments)));
    }

    private @Nullable Object call(Method method, Object @Nullable [] arguments) {
        if (arguments != null) {
            effects.addAll(List.of(arguments));
        }
        runs += method.getName().equals("recover") ? 1 : 0;
        return switch (method.getName()) {
            case "settings" ->
                new ReplicaLifecycle.Settings(
                        "n1", List.of("n1"), false, false, new GroupDriver.Settings("g", 1_000_000, List.of()));
            case "recover" -> recording(ReplicaLifecycle.Actors.class);
            case "mismatches" -> new ReplayMismatches();
            case "nanos" -> 0L;
            case "nodes" -> List.of();
            case "log" -> NOPLogger.NOP_LOGGER;
            default -> null;
        };
    }

    private static void fail(ReplicaLifecycle lifecycle, Throwable cause) {
        lifecycle.actorEnded("store", cause);
        lifecycle.actorsStopped();
    }

    @Test
    void doublesThePauseAfterEachFailure() {
        ReplicaLifecycle lifecycle = started(null);
        for (int failure = 0; failure < 3; failure++) {
            fail(lifecycle, new IOException("no space left on device"));
            lifecycle.receive(new GroupMessage.BackoffEnded());
        }

        assertThat(runs).isEqualTo(4);
        assertThat(effects)
                .filteredOn(Duration.class::isInstance)
                .containsExactly(Duration.ofMillis(200), Duration.ofMillis(400), Duration.ofMillis(800));
    }

    @Test
    void aReplicaThatStaysDownClosesItsGateway() {
        fail(started(null), new InvariantViolation("entries are missing"));

        assertThat(effects)
                .hasAtLeastOneElementOfType(GatewayMessage.Close.class)
                .doesNotHaveAnyElementsOfTypes(GroupMessage.BackoffEnded.class, Wire.class);
    }

    @Test
    void aReplicaWithContactsThatStaysDownLooksForTheOtherMembers() {
        fail(started(() -> List.of("n1", "n2")), new InvariantViolation("entries are missing"));

        assertThat(effects)
                .contains(new GatewayMessage.MembersAre(Members.NONE, false))
                .containsSequence(Endpoint.GROUP, "n2")
                .doesNotHaveAnyElementsOfTypes(GroupMessage.BackoffEnded.class, GatewayMessage.Close.class);
    }
}
