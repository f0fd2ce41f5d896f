package io.murmuration.http;

import io.murmuration.Feed;
import io.murmuration.FeedException;
import io.murmuration.http.json.QueryParameters;
import io.murmuration.machine.internal.ClientDetails;
import io.murmuration.machine.internal.Partitions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Answers one request for the feed of a partition, a shard or a whole service, with server-sent events. */
final class FeedStream {
    static final String SHARD = "shard";
    static final String PARTITION = "partition";
    static final String AFTER = "after";

    private final Definition api;
    private final ExposedFeed exposed;
    private final Failures failures;
    private final List<HttpApi.FeedRequest> asked = new ArrayList<>();
    private final int shards;
    private final FeedMerge merge;
    private final Exchange exchange;
    private final int shard;
    private final @Nullable String payer;
    private final SharedKillSwitch connection = KillSwitches.shared("feed");

    // Used by one stage at a time.
    private Iterator<ByteString> rest = Collections.emptyIterator();
    private @Nullable CompletableFuture<FeedMerge.Batch> reading;
    private boolean failed;

    /** Throws if the request is invalid or not allowed. */
    FeedStream(Definition api, ExposedFeed exposed, List<SharedShard> all, Failures failures, HttpRequest request) {
        this.api = api;
        this.exposed = exposed;
        this.failures = failures;
        this.shards = all.size();
        Caller caller = Caller.of(api.access(), request);
        QueryParameters parameters =
                new QueryParameters(request.getUri().rawQueryString().orElse(""));
        OptionalInt shard = parameters.takeNumber(SHARD, shards - 1);
        String given = parameters.takeText(AFTER).orElse(Feed.START);
        Partitions partitions = all.get(0).partitions;
        Optional<String> partition = partitions.isDeclared() ? parameters.takeText(PARTITION) : Optional.empty();
        if (!parameters.isEmpty()) {
            throw new Refusal(
                    Problem.Code.INVALID,
                    "This path has only the parameters " + (partitions.isDeclared() ? "partition, " : "")
                            + "shard and after.");
        }
        // A browser reconnects with the same URL.
        String last = Headers.single(request, EventStream.LAST_ID);
        String after = last == null || last.isEmpty() ? given : last;
        List<SharedShard> chosen;
        List<String> offsets;
        if (partition.isPresent()) {
            int number = ((ClientDetails) api.client()).shardOfPartition(partition.get());
            chosen = List.of(all.get(number));
            offsets = List.of(FeedIds.parseOne(after, number, shards, exposed));
            if (shard.isPresent()
                    || offsets.contains(FeedIds.STATE)
                    || !partitions.ofKey(partition.get()).equals(partition.get())) {
                throw new Refusal(
                        Problem.Code.INVALID,
                        "The parameter partition takes the text before a key's separator, and"
                                + " excludes shard and after=state.");
            }
        } else {
            chosen = wholeShards(caller, all, shard);
            offsets = FeedIds.parse(after, chosen.size(), exposed);
        }
        for (int at = 0; at < chosen.size(); at++) {
            asked.add(new HttpApi.FeedRequest(
                    exposed.name(), chosen.get(at).number, offsets.get(at).equals(FeedIds.STATE)));
        }
        this.merge = new FeedMerge(api.system(), partition.orElse(null), chosen, offsets, connection);
        this.exchange = new Exchange(
                api.client(), caller, EventStream.options(request, api.settings()), CallTimeout.of(request, api), null);
        this.shard = chosen.size() == 1 ? chosen.get(0).number : ClientDetails.ALL_SHARDS;
        this.payer = partitions.isDeclared() ? partition.orElseGet(partitions::unconfined) : null;
        asked.forEach(exchange::authorize);
        partition.map(Scope.OnePartition::new).ifPresent(exchange::authorize);
    }

    /**
     * The shards of a stream that names no partition. A confined caller cannot have one: the rule refuses a suspended
     * partition just as it does another tenant's, so the stream would skip events that the caller needs later.
     */
    private static List<SharedShard> wholeShards(Caller caller, List<SharedShard> all, OptionalInt shard) {
        if (caller.isScoped()) {
            throw new Refusal(
                    Problem.Code.INVALID,
                    "This feed needs the parameter partition, as in partition=acme, and takes no shard. Open a stream"
                            + " for each of your partitions. Each can resume after the id that you have stored.");
        } else if (shard.isPresent()) {
            return List.of(all.get(shard.getAsInt()));
        } else if (all.size() > FeedIds.SHARDS_MAX) {
            throw new Refusal(
                    Problem.Code.INVALID,
                    "One stream carries at most " + FeedIds.SHARDS_MAX + " shards, and this service has " + all.size()
                            + ". Open one for each, with the parameter shard from 0 to " + (all.size() - 1) + ".");
        }
        return all;
    }

    Exchange exchange() {
        return exchange;
    }

    /** Responds after each shard has answered, so that an offset which is gone gets an error status. */
    void start() {
        var _ = exchange.finished().thenRun(merge::close);
        exchange.interruptible(this::open)
                .thenAcceptAsync(
                        id -> {
                            exchange.verifyAccess();
                            rest = List.of(starts(id)).iterator();
                            EventStream.respond(
                                    exchange,
                                    Source.unfoldAsync(this, any -> next()),
                                    connection,
                                    () -> {
                                        exchange.interrupt();
                                        exchange.finished().complete(null);
                                    },
                                    api.system().dispatcher());
                        },
                        api.system().dispatcher())
                .exceptionally(failure -> {
                    exchange.finish(problem(failure).toResponse());
                    return null;
                });
    }

    private CompletableFuture<String> open() {
        try {
            exchange.assignTo(shard, payer);
        } catch (Refusal full) {
            return CompletableFuture.failedFuture(full);
        }
        return merge.open().orTimeout(exchange.callTimeout().toNanos(), TimeUnit.NANOSECONDS);
    }

    private ByteString starts(String id) {
        StringBuilder text = new StringBuilder();
        for (HttpApi.FeedRequest each : asked) {
            boolean hasId = text.isEmpty() && !id.equals(FeedIds.STATE);
            text.append(FeedText.start(each.shard(), shards, each.state(), hasId ? id : null));
        }
        return ByteString.fromString(text.toString());
    }

    private CompletionStage<Optional<Pair<FeedStream, ByteString>>> next() {
        if (rest.hasNext() || failed) {
            return CompletableFuture.completedFuture(
                    rest.hasNext() ? Optional.of(Pair.create(this, rest.next())) : Optional.empty());
        }
        CompletableFuture<FeedMerge.Batch> batch = reading == null ? merge.next() : reading;
        reading = batch;
        return exchange.interruptible(() -> batch.thenApply(any -> true)
                        .completeOnTimeout(false, exchange.timeout().toNanos(), TimeUnit.NANOSECONDS))
                .thenApplyAsync(
                        arrived -> {
                            exchange.verifyAccess();
                            if (!arrived) {
                                merge.reportSkipped();
                            }
                            return arrived ? firstPieceOf(batch.join()) : EventStream.KEEP_ALIVE;
                        },
                        api.system().dispatcher())
                .exceptionally(failure -> {
                    failed = true;
                    return EventStream.problemEvent(problem(failure).toJson());
                })
                .thenCompose(text -> text.isEmpty()
                        ? next()
                        : CompletableFuture.completedFuture(Optional.of(Pair.create(this, text))));
    }

    private ByteString firstPieceOf(FeedMerge.Batch batch) {
        reading = null;
        rest = batch.rest() == null ? Collections.emptyIterator() : batch.rest();
        return batch.text();
    }

    private Problem problem(Throwable thrown) {
        Throwable failure = Failures.cause(thrown);
        FeedException.Reason reason = failure instanceof FeedException gap ? gap.reason() : null;
        String remedy = FeedIds.remedy(exposed);
        if (reason == FeedException.Reason.TRIMMED) {
            return Problem.of(Problem.Code.OFFSET_TRIMMED, "Events after this offset are no longer retained." + remedy);
        }
        if (reason == FeedException.Reason.LOST) {
            return Problem.of(
                    Problem.Code.OFFSET_LOST,
                    "This offset was lost in a restore, recovery or resharding, or belongs to another shard." + remedy);
        }
        return reason == FeedException.Reason.INTERRUPTED || failure instanceof TimeoutException
                ? Problem.of(Problem.Code.UNAVAILABLE, "The feed cannot be read now. Retry, on any node.")
                : failures.toProblem(failure, exposed, Problem.Outcome.NOT_APPLIED);
    }
}
