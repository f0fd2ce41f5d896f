package io.murmuration.actor.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Encoded;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class RemoteQueryHandlerTest {
    @Test
    void aReplyThatNeedsTooMuchMemoryIsReportedToTheClient() {
        UUID id = new UUID(1, 1);
        List<Wire> sent = new ArrayList<>();
        RemoteQueryHandler handler = new RemoteQueryHandler(
                "n1",
                new QueryEvaluator("bank", GatewayFixture.MACHINE),
                new GatewayFixture.TextCodec() {
                    @Override
                    public Encoded encode(Object value) {
                        throw new OutOfMemoryError("Java heap space");
                    }
                },
                (node, wire) -> sent.add(wire),
                1 << 20,
                new NodeMemory(() -> 8 << 20, Long.MAX_VALUE, false, Heap.UNLIMITED, () -> 0).pool(MemoryUse.REQUESTS));

        ClientRpc.Query query = new ClientRpc.Query(id, 1, GatewayFixture.text("Sum"), 1_000);
        handler.serve(id, "web", query, 0, Runnable::run, (read, delay) -> {
            Object reply = read.query().answer(GatewayFixture.stateAt(1L, 1));
            CompletionDispatcher completions = new CompletionDispatcher(Runnable::run);
            completions.decided(read.outcome(), caller -> caller.complete(reply));
            completions.tell();
        });

        assertThat(sent).singleElement().asString().contains("cannot be encoded", "OutOfMemoryError");
    }

    @Test
    void queriesOfOtherNodesStayWithinTheBudget() {
        UUID id = new UUID(1, 1);
        MemoryPool pool =
                new NodeMemory(() -> 8 << 20, Long.MAX_VALUE, false, Heap.UNLIMITED, () -> 0).pool(MemoryUse.REQUESTS);
        List<Wire> sent = new ArrayList<>();
        List<Runnable> decodings = new ArrayList<>();
        RemoteQueryHandler handler = new RemoteQueryHandler(
                "n1",
                new QueryEvaluator("bank", GatewayFixture.MACHINE),
                new GatewayFixture.TextCodec(),
                (node, wire) -> sent.add(wire),
                1 << 20,
                pool);

        for (int number = 0; number < 20; number++) {
            ClientRpc.Query query =
                    new ClientRpc.Query(id, number, GatewayFixture.text("Sum" + "x".repeat(100_000)), 1_000);
            handler.serve(id, "web", query, 0, decodings::add, (read, delay) -> {
                CompletionDispatcher completions = new CompletionDispatcher(Runnable::run);
                completions.decided(read.outcome(), caller -> caller.fail(new IllegalStateException("planted")));
                completions.tell();
            });
        }

        assertThat(sent).hasSize(16).allMatch(wire -> wire.body().toString().contains("pending requests"));
        long held = pool.held();
        decodings.remove(0).run();
        assertThat(pool.held()).isEqualTo(held / 4 * 3);
        handler.close();
        assertThat(pool.held()).isZero();
        decodings.forEach(Runnable::run);
        assertThat(pool.held()).isZero();
    }
}
