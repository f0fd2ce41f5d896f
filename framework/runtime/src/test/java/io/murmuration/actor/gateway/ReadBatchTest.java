package io.murmuration.actor.gateway;

import static io.murmuration.actor.gateway.GatewayFixture.stateAt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReadBatchTest {
    record Put(String key) implements Command<Integer> {}

    private final List<Object> events = new ArrayList<>();
    private long used;
    private final ReadQueue queue = new ReadQueue(
            "g",
            Duration.ofMillis(500),
            new MachineActivity(() -> 0),
            () -> 0,
            turn -> ((MachineMessage.Read) turn.resume()).reader().accept(stateAt("plain", 2)));

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private Object stateOnDisk() {
        TableMemory memory = new TableMemory() {
            @Override
            public long usedBytes() {
                return used;
            }
        };
        return RowTable.empty(fake(Codec.class, (self, isImmutable, value) -> true), 0)
                .movedTo(fake(Backing.class, (self, method, none) -> memory))
                .placedIn(Entities.startingFrom(0, Put.class, Put::key)
                        .fold(Put.class, (value, put) -> 1)
                        .build()
                        .initial());
    }

    private ReadBatch.Numbered read(long number, int bytes) {
        GatewayMessage.Read read = new GatewayMessage.Read(
                context -> {
                    used += bytes;
                    return events.add(number);
                },
                true,
                0,
                1,
                new PendingResult());
        return new ReadBatch.Numbered(number, new PendingRead(read, null));
    }

    private GatewayPort port() {
        return fake(GatewayPort.class, (self, method, message) -> message == null ? used : events.add(message[0]));
    }

    @Test
    void aBatchWhoseTableFailsIsLeftToTheNextMachine() {
        GatewayMessage done = new GatewayMessage.Flush();
        GatewayMessage.Read failing = new GatewayMessage.Read(
                context -> {
                    throw TableFailed.corrupt("a wrong checksum", null);
                },
                true,
                0,
                1,
                new PendingResult());

        assertThatThrownBy(() -> run(new ReadBatch.Numbered(1, new PendingRead(failing, null)), done))
                .isInstanceOf(TableFailed.class);
        run(read(2, 10), new GatewayMessage.Wake());

        assertThat(events).contains(2L).doesNotContain(done);
    }

    private void run(ReadBatch.Numbered read, GatewayMessage done) {
        AnswerWindow window = new AnswerWindow(NodeMemory.unlimited().pool(MemoryUse.ANSWERS));
        new ReadBatch(
                        new ArrayDeque<>(List.of(read)),
                        queue,
                        new CompletionDispatcher(Runnable::run),
                        port(),
                        done,
                        window)
                .accept(stateAt("plain", 1));
    }

    @Test
    void readsWaitUntilTheCallersHaveReceivedLargeAnswers() {
        MemoryPool pool =
                new NodeMemory(() -> 1 << 20, Long.MAX_VALUE, false, Heap.UNLIMITED, () -> 0).pool(MemoryUse.ANSWERS);
        ArrayDeque<Runnable> callers = new ArrayDeque<>();
        GatewayMessage done = new GatewayMessage.Flush();
        ReadBatch batch = new ReadBatch(
                new ArrayDeque<>(List.of(read(1, 1 << 20), read(2, 10))),
                queue,
                new CompletionDispatcher(callers::add),
                port(),
                done,
                new AnswerWindow(pool));

        batch.accept(stateAt("plain", 1));

        assertThat(events).contains(1L).doesNotContain(2L, done);
        callers.remove().run();
        assertThat(events).endsWith(2L, done);
        assertThat(pool.held()).isZero();
    }

    @Test
    void theResultOfALargeEntityIsReleasedBeforeTheNextRead() {
        GatewayMessage done = new GatewayMessage.Flush();
        ReadBatch batch = new ReadBatch(
                new ArrayDeque<>(List.of(read(1, 10), read(2, 1 << 20), read(3, 10))),
                queue,
                new CompletionDispatcher(task -> events.add("callers")),
                port(),
                done,
                new AnswerWindow(NodeMemory.unlimited().pool(MemoryUse.ANSWERS)));

        batch.accept(stateAt(stateOnDisk(), 1));

        assertThat(events)
                .containsExactly(
                        1L, 2L, "callers", new GatewayDriver.ReadsAnswered(List.of(1L, 2L)), 3L, "callers", done);
    }
}
