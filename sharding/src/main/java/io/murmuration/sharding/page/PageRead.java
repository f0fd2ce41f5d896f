package io.murmuration.sharding.page;

import io.murmuration.NotAppliedException;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.PageQuery;
import io.murmuration.machine.internal.PageSource;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.machine.internal.ValueCodec;
import io.murmuration.sharding.page.PageRequests.AnswerOne;
import io.murmuration.sharding.page.PageRequests.AnswerPage;
import io.murmuration.sharding.page.PageRequests.CountRows;
import io.murmuration.sharding.page.PageRequests.ReadRows;
import io.murmuration.sharding.routing.GroupSlot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * One read of a page or a count. It asks every shard that can hold a part, and fails if one fails. It holds the merged
 * page and at most {@link #IN_FLIGHT_MAX} replies of 64 KiB, however many shards there are. Thread-safe.
 */
final class PageRead<R> {
    private static final int IN_FLIGHT_MAX = 16;

    /** Rows on which the answer depends. It stays the same until one of the checksums changes. */
    record Part(int shard, ReadRows rows, long checksum) {}

    private final ShardedPages service;
    private final Query<R> query;
    private final Supplier<Duration> left;
    private final boolean waits;
    private final CompletableFuture<R> result = new CompletableFuture<>();

    // Guarded by this, as the merge is.
    private final List<Part> parts = new ArrayList<>();
    private final List<CompletableFuture<?>> inFlight = new ArrayList<>();
    private int asked;
    private int counted;
    private RowCount total = new RowCount(0, true);

    /** If it {@code waits}, its requests outlast restarts and moves like any wait. */
    PageRead(ShardedPages service, Query<R> query, Supplier<Duration> left, boolean waits) {
        this.service = service;
        this.query = query;
        this.left = left;
        this.waits = waits;
    }

    CompletableFuture<R> start() {
        var _ = result.whenComplete((answer, failure) -> cancelIfEnded());
        guarded(() -> {
            var function =
                    Objects.requireNonNull(PageQuery.of(service.definition().machine(), query));
            PageSource source = source();
            KeyRange range = function.range().apply(query);
            PageMerge merge = new PageMerge(source, range);
            int[] shards = service.shardsOf(query);
            for (int request = 0; request < IN_FLIGHT_MAX; request++) {
                if (function.counter() == null) {
                    askNext(merge, shards);
                } else {
                    countNext(new CountRows(source, range.from()), shards, function.counter());
                }
            }
        });
        return result;
    }

    private PageSource source() {
        return PageRequests.sourceOf(service.definition().machine(), query);
    }

    /** Empty for a count. */
    synchronized List<Part> parts() {
        return List.copyOf(parts);
    }

    private void askNext(PageMerge merge, int[] shards) {
        int shard;
        ReadRows wanted;
        synchronized (this) {
            if (asked == shards.length || result.isDone()) {
                return;
            }
            shard = shards[asked++];
            wanted = merge.wanted();
        }
        ask(shard, wanted, rows -> {
            boolean last;
            synchronized (this) {
                merge.add(shard, service.definition().groupName(shard), rows);
                parts.add(new Part(shard, wanted, rows.checksum()));
                last = parts.size() == shards.length;
            }
            if (last) {
                answer(merge.rows(), merge.next());
            } else {
                askNext(merge, shards);
            }
        });
    }

    private void countNext(CountRows wanted, int[] shards, BiFunction<RowCount, Query<R>, R> answer) {
        int shard;
        synchronized (this) {
            if (asked == shards.length || result.isDone()) {
                return;
            }
            shard = shards[asked++];
        }
        String group = service.definition().groupName(shard);
        ask(shard, wanted, part -> {
            if (part.refusal().isPresent()) {
                throw new NotAppliedException.QueryFailed("Shard " + shard + " cannot return its part of a count. "
                        + part.refusal().get().replace("<group>", group));
            }
            RowCount all;
            synchronized (this) {
                total = new RowCount(total.atLeast() + part.value(), total.exact() && part.exact());
                all = ++counted == shards.length ? total : null;
            }
            if (all == null) {
                countNext(wanted, shards, answer);
            } else {
                result.complete(PageRequests.requireAnswer(answer.apply(all, query)));
            }
        });
    }

    private void answer(List<PageMerge.Row> rows, Optional<String> next) {
        if (!rows.isEmpty() && rows.get(0).bytes() > PageQuery.BYTES_MAX) {
            answerOnItsShard(rows.get(0), next);
            return;
        }
        Map<Integer, ValueCodec> codecs = new HashMap<>();
        List<Page.Entry<Object>> entries = new ArrayList<>();
        for (PageMerge.Row row : rows) {
            try {
                entries.add(new Page.Entry<>(
                        row.key(),
                        codecs.computeIfAbsent(row.shard(), service.codecs()::apply)
                                .decode(row.value())));
            } catch (RuntimeException undecodable) {
                answerWhereItIsStored(row, undecodable, rows, next);
                return;
            }
        }
        result.complete(PageRequests.answer(service.definition().machine(), query, new Page<>(entries, next)));
    }

    private void answerOnItsShard(PageMerge.Row row, Optional<String> next) {
        ValueCodec codec = service.codecs().apply(row.shard());
        ask(row.shard(), new AnswerOne(codec.encode(query), row.key(), next), answered -> {
            synchronized (this) {
                parts.add(new Part(row.shard(), ReadRows.only(source(), row.key()), answered.checksum()));
            }
            complete(row.shard(), answered.answer());
        });
    }

    /**
     * In a rollout, a shard without an old voter writes the new form. Its release also reads the other shards' rows.
     */
    private void answerWhereItIsStored(
            PageMerge.Row row, RuntimeException undecodable, List<PageMerge.Row> rows, Optional<String> next) {
        ValueCodec codec = service.codecs().apply(row.shard());
        AnswerPage request = new AnswerPage(
                codec.encode(query),
                rows.stream().map(PageMerge.Row::key).toList(),
                rows.stream().map(PageMerge.Row::value).toList(),
                next);
        UnaryOperator<Throwable> naming = second -> {
            Throwable failed = service.failed(
                    query,
                    new IllegalStateException(
                            "The entity " + row.key() + " cannot be decoded on this node. " + undecodable.getMessage(),
                            undecodable));
            failed.addSuppressed(second);
            return failed;
        };
        ask(
                row.shard(),
                request,
                failure -> failure instanceof NotAppliedException.QueryFailed
                                || failure instanceof NotAppliedException.TooLarge
                        ? naming.apply(failure)
                        : failure,
                answered -> complete(row.shard(), answered.answer()));
    }

    /** An answer that this release cannot decode fails as that of any other query does. */
    @SuppressWarnings("unchecked") // the shard has run the function of this query
    private void complete(int shard, byte[] answer) {
        ValueCodec codec = service.codecs().apply(shard);
        try {
            result.complete((R) codec.decode(answer));
        } catch (RuntimeException undecodable) {
            result.completeExceptionally(new NotAppliedException.Overloaded(
                    RefusalCause.RELEASES_MIXED.reason("The reply to a query of group "
                            + service.definition().groupName(shard)
                            + " cannot be decoded on this node; if the members run a later version of the application,"
                            + " deploy it here too: " + undecodable),
                    RefusalCause.LASTING_DELAY));
        }
    }

    private <T> void ask(int shard, Query<T> request, Consumer<T> then) {
        ask(shard, request, UnaryOperator.identity(), then);
    }

    private <T> void ask(int shard, Query<T> request, UnaryOperator<Throwable> explain, Consumer<T> then) {
        Duration timeout = left.get();
        if (timeout.compareTo(Duration.ZERO) <= 0) {
            throw new NotAppliedException.NoLeader("The timeout of a page expired before "
                    + service.definition().groupName(shard) + " was asked. Retry with a longer one.");
        }
        GroupSlot slot = service.slots().get(shard);
        CompletableFuture<T> reply = waits
                ? slot.await(timeout, (client, rest) -> client.await(request, any -> true, rest))
                : slot.query(request, timeout);
        synchronized (this) {
            inFlight.add(reply);
        }
        cancelIfEnded();
        var _ = reply.whenComplete((value, failure) -> {
            synchronized (this) {
                inFlight.removeIf(CompletableFuture::isDone);
            }
            if (failure != null) {
                result.completeExceptionally(explain.apply(failure));
            } else if (!result.isDone()) {
                guarded(() -> then.accept(value));
            }
        });
    }

    private void cancelIfEnded() {
        List<CompletableFuture<?>> open;
        synchronized (this) {
            open = result.isDone() ? List.copyOf(inFlight) : List.of();
        }
        open.forEach(request -> request.cancel(false));
    }

    /** Catches every error, because a stage's callback would swallow it, and the caller would wait for ever. */
    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (NotAppliedException failure) {
            result.completeExceptionally(failure);
        } catch (Throwable any) {
            Throwable thrown = ApplicationErrors.describable(any);
            result.completeExceptionally(service.failed(query, thrown));
        }
    }
}
