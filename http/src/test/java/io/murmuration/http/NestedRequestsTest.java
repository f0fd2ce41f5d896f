package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A command inside another passes the same checks and rules as on its own path. */
final class NestedRequestsTest {
    record Batches(int count) {}

    sealed interface Step extends Command<Void> {}

    record Put(int amount) implements Step {}

    record Wipe() implements Step {}

    record Plan(Map<String, Step> named) {}

    record Batch(List<Step> steps, Optional<Plan> plan) implements Step {}

    @Test
    void checksAndAuthorizesEachCommandAtAnyDepth() throws IOException {
        Replica<Batches> batches = TestNode.NODE.start(Group.of(
                "batches",
                StateMachine.startingFrom(new Batches(0))
                        .on(Put.class, (state, put, meta) -> Applied.of(state))
                        .on(Wipe.class, (state, wipe, meta) -> Applied.of(state))
                        .on(Batch.class, (state, batch, meta) -> Applied.of(new Batches(state.count() + 1)))
                        .covering(Step.class)));
        HttpApi api = TestNode.empty(batches, "")
                .command(Put.class)
                .command(Wipe.class)
                .command(Batch.class)
                .authorizing((caller, request) -> request instanceof Put || request instanceof Batch)
                .checking(Put.class, put -> {
                    if (put.amount() < 0) {
                        throw new IllegalArgumentException("The amount is negative.");
                    }
                });
        List<String> places = List.of(
                "{'steps':[{'type':'Put','amount':1},STEP]}",
                "{'steps':[{'type':'Batch','steps':[STEP]}]}",
                "{'steps':[],'plan':{'named':{'a':STEP}}}");
        try (HttpServer server = api.bind()) {
            for (String place : places) {
                assertThat(send(server, place, "{'type':'Wipe'}")).isEqualTo("403 forbidden not-applied");
                assertThat(send(server, place, "{'type':'Put','amount':-1}")).isEqualTo("400 invalid not-applied");
                assertThat(send(server, place, "{'type':'Put','amount':1}")).isEqualTo("204");
            }
        }
        assertThat(batches.read(Batches::count).toCompletableFuture().join()).isEqualTo(places.size());
    }

    private static String send(HttpServer server, String place, String step) throws IOException {
        return Wire.post(server.port(), "/batch", place.replace("STEP", step).replace('\'', '"'))
                .summary();
    }
}
