package io.murmuration.http;

import io.murmuration.GroupClient;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** A machine of entities whose thread a test can occupy, and that records the queries which it has run. */
final class Gate implements AutoCloseable {
    static final Duration LONG = Duration.ofSeconds(30);

    record Sum(long value) {}

    record Add(String key, String padding) implements Command<Long> {}

    /** What a remote client can send. */
    sealed interface Sent {}

    record Unknown() implements Sent, Query<Long> {}

    sealed interface Question extends Sent {}

    record SumOf(String key) implements Question, Query<Long> {}

    record Block(String key) implements Question, Query<Long> {}

    record Sums(String prefix) implements Question, Query<Page<Sum>> {}

    /** The keys of the queries. */
    final Queue<String> ran = new ConcurrentLinkedQueue<>();

    private final CompletableFuture<Long> opened = new CompletableFuture<>();
    private volatile CompletableFuture<Void> entered = new CompletableFuture<>();

    StateMachine<Entities<Sum>> machine() {
        return Entities.startingFrom(new Sum(0), Add.class, Add::key)
                .on(Add.class, (sum, add, meta) -> Applied.of(new Sum(sum.value() + 1), sum.value() + 1))
                .answering(SumOf.class, SumOf::key, (sum, query) -> {
                    ran.add(query.key());
                    return sum.value();
                })
                .answering(Block.class, Block::key, (sum, query) -> {
                    entered.complete(null);
                    return opened.join();
                })
                .paging(Sums.class, query -> KeyRange.withPrefix(query.prefix()), (page, query) -> {
                    ran.add(query.prefix());
                    return page;
                })
                .build(Question.class);
    }

    /** Occupies the thread of the key's group until {@link #open}. */
    void block(GroupClient client, String key) {
        client.query(new SumOf(key), LONG).toCompletableFuture().join();
        ran.clear();
        entered = new CompletableFuture<>();
        var _ = client.query(new Block(key), LONG);
        entered.orTimeout(LONG.toSeconds(), TimeUnit.SECONDS).join();
    }

    void open() {
        opened.complete(0L);
    }

    @Override
    public void close() {
        open();
    }
}
