package io.murmuration.actor.feed;

import io.murmuration.DeclinedException;
import io.murmuration.NotAppliedException;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.feed.ProjectionNotes.Request;
import io.murmuration.core.apply.feed.ProjectionNotes.Standing;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.machine.internal.FeedAccess;
import io.murmuration.machine.internal.Kinds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An operator's requests about the projections of a group or service. Thread-safe. */
public record ProjectionAdmin(FeedAccess access, Duration timeout) {
    private static final int RESUME_ATTEMPTS = 5;

    /** Returns the view of each shard, with one projection, or with all for an empty name. */
    public CompletableFuture<List<FeedView>> views(String name) {
        return all(IntStream.range(0, access.shards()).boxed().toList(), shard -> view(shard, name));
    }

    public CompletionStage<FeedView> view(int shard, String name) {
        return access.readFeed(shard, new FeedQuery.ReadProjections(name), timeout);
    }

    /**
     * Rebuilds or forgets a projection in one shard, or in all for -1. Nothing changes if one of them would decline.
     */
    public CompletableFuture<Void> change(Projections.Change change, String name, int only) {
        return inShards(
                name,
                only,
                (view, known) -> change == Projections.Change.REBUILD ? view.whyNoRebuild(known) : null,
                shard -> access.changeProjection(shard, change.of(ProjectionRecord.absent(name)), timeout));
    }

    /** Like {@link #change}, but lets the shards that have stopped, or may be about to, continue with their target. */
    public CompletableFuture<Void> resume(String name, int only, boolean acceptsGap) {
        boolean alone = only >= 0 || access.shards() == 1;
        Request request = acceptsGap ? Request.ACCEPT_GAP : Request.RESUME;
        return inShards(
                name,
                only,
                (view, known) -> whyNoResume(known, acceptsGap),
                shard -> resumeShard(name, shard, request, alone, RESUME_ATTEMPTS));
    }

    private static @Nullable String whyNoResume(ProjectionRecord known, boolean acceptsGap) {
        Standing standing = known.notes().standing();
        if (standing == Standing.RESHARDED) {
            return ProjectionRecord.RESHARDED;
        }
        if (standing == Standing.EDITED && known.needsOperator() && !acceptsGap) {
            return known.failure();
        }
        return standing == Standing.GAP && known.needsOperator() && !acceptsGap
                ? "The projection " + known.name() + " may miss events if it is resumed. " + known.failure()
                : null;
    }

    /**
     * Takes the shard from its owner, so that the next one reads the request. Only a request for this shard alone
     * replaces its pending rebuild.
     */
    private CompletionStage<Void> resumeShard(String name, int shard, Request request, boolean alone, int attempts) {
        return view(shard, name)
                .thenCompose(view -> view.projections().stream()
                        .map(FeedView.Lag::projection)
                        .filter(known -> alone || known.wanted() <= known.generation())
                        .filter(known -> known.needsOperator()
                                || known.notes().standing().isUnseen())
                        .map(known -> known.with(known.notes().with(request))
                                .withProgress(
                                        Math.max(known.generation(), known.wanted()), known.count(), known.loaded())
                                .ownedBy("")
                                .failing(""))
                        .map(next -> access.changeProjection(shard, Projections.Change.REPORT.of(next), timeout))
                        .findFirst()
                        .orElseGet(CompletableFuture::allOf))
                .exceptionallyCompose(
                        failure -> attempts > 1 && FeedCursor.causeOf(failure) instanceof NotAppliedException.Rejected
                                ? resumeShard(name, shard, request, alone, attempts - 1)
                                : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> inShards(
            String name,
            int only,
            BiFunction<FeedView, ProjectionRecord, @Nullable String> whyNot,
            Function<Integer, CompletionStage<Void>> request) {
        Kinds.requireName("projection", name);
        if (only < -1 || only >= access.shards()) {
            throw new IllegalArgumentException(access.group() + " has no shard " + only + ".");
        }
        List<Integer> shards =
                only < 0 ? IntStream.range(0, access.shards()).boxed().toList() : List.of(only);
        return all(shards, shard -> view(shard, name)).thenCompose(views -> {
            List<Integer> known = new ArrayList<>();
            for (int at = 0; at < shards.size(); at++) {
                for (FeedView.Lag lag : views.get(at).projections()) {
                    String why = whyNot.apply(views.get(at), lag.projection());
                    if (why != null) {
                        throw new DeclinedException(why);
                    }
                    known.add(shards.get(at));
                }
            }
            if (known.isEmpty()) {
                throw new DeclinedException("No projection named " + name + " has run on " + access.group() + ".");
            }
            return all(known, request).thenAccept(done -> {});
        });
    }

    private static <T> CompletableFuture<List<T>> all(
            List<Integer> shards, Function<Integer, CompletionStage<T>> request) {
        List<CompletableFuture<T>> results = shards.stream()
                .map(request)
                .map(CompletionStage::toCompletableFuture)
                .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
    }
}
