package io.murmuration.actor.driver;

import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.memory.ScanBudget;
import io.murmuration.core.apply.Effect;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedOrigin;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.feed.FeedQuery.Piece;
import io.murmuration.core.apply.feed.FeedQuery.Stage;
import io.murmuration.core.apply.feed.FeedReader;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.feed.StateScan;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.HeldWork;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves the consumers of a replica's feed. Reading events holds nothing. A scan holds an old state, so few run at
 * once, and one that its consumer has left is released. Not thread-safe.
 */
final class FeedDriver implements FeedReader {
    private static final int SCANS_MAX = 2;
    /** Folding runs this many times as long as a mutable state has paused it, before the next scan. */
    private static final int PAUSE_FACTOR = 20;

    /** When an idle scan gives way to another, if its consumer has not chosen it, and if it has. */
    private static final long UNUSED_NANOS = 2_000_000_000L;

    private static final long IDLE_NANOS = 30_000_000_000L;
    private static final long ABANDONED_NANOS = 300_000_000_000L;

    private static final class Held {
        /** Null until a plain state is encoded. */
        @Nullable
        StateScan scan;

        @Nullable
        String failure;

        long askedAt;
        long bytes;

        boolean isInUse() {
            return scan != null && scan.isInUse();
        }

        long expiresAt() {
            return Deadline.after(askedAt, isInUse() ? ABANDONED_NANOS : IDLE_NANOS);
        }

        boolean isPending() {
            return scan == null && failure == null;
        }
    }

    private final Machine<?> core;
    private final FeedRows feed;
    private final ReplicaHost host;
    private final ScanBudget budget;
    private final Executor background;
    private final Map<String, Held> scans = new LinkedHashMap<>();
    private long opened;
    private boolean encoding;
    private boolean mutable;
    private boolean warned;
    private long encodesFrom;

    FeedDriver(Machine<?> core, FeedRows feed, ReplicaHost host, ScanBudget budget, Executor background) {
        this.core = core;
        this.feed = feed;
        this.host = host;
        this.budget = budget;
        this.encodesFrom = host.nanos();
        this.background = background;
    }

    @Override
    public Object answer(FeedQuery<?> query) {
        if (query instanceof FeedQuery.ReadEvents events) {
            return events.equals(FeedOrigin.QUERY) ? feed.origin(core.members().featureLevel()) : feed.read(events);
        }
        return query instanceof FeedQuery.ReadState state
                ? read(state)
                : view(((FeedQuery.ReadProjections) query).name());
    }

    FeedView view(String projection) {
        boolean activated = core.members().featureLevel() >= FeatureLevel.FLOOR
                && core.appliedState().upgradedVersion()
                        >= core.blueprint().machine().options().version();
        FeedView view = feed.view(projection, activated, core.time().elapsedMillis());
        return core.appliedState().managed().hold.kinds().contains(HeldWork.PROJECTIONS) ? view.held(projection) : view;
    }

    private Piece read(FeedQuery.ReadState asked) {
        boolean opens = asked.token().isEmpty() && !asked.close();
        Held held = scans.containsKey(asked.scan()) || !opens ? scans.get(asked.scan()) : open(asked.scan());
        if (held == null) {
            return Piece.empty(opens ? Stage.WAITING : Stage.UNKNOWN, "");
        }
        if (asked.close() || (opens && held.failure != null)) {
            release(held::equals);
            return Piece.empty(Stage.FAILED, Objects.requireNonNullElse(held.failure, "It was closed."));
        }
        try {
            Piece piece = held.scan == null
                    ? Piece.empty(opens ? Stage.WAITING : Stage.UNKNOWN, "")
                    : held.scan.after(asked.token());
            held.askedAt = piece.stage() == Stage.UNKNOWN ? held.askedAt : host.nanos();
            return piece;
        } catch (TableFailed unreadable) {
            release(held::equals);
            return Piece.empty(Stage.FAILED, String.valueOf(unreadable.getMessage()));
        }
    }

    private @Nullable Held open(String id) {
        RowTable table = RowTable.of(core.state());
        // Later folds may replace all that the table has in the heap.
        long bytes =
                table == null ? budget.unknownBytes() : table.backing() == null ? table.rowBytes() : table.heapBytes();
        if (scans.size() >= SCANS_MAX || !Deadline.due(encodesFrom, host.nanos()) || !budget.take(bytes)) {
            release(each -> host.nanos() - each.askedAt > (each.isInUse() ? IDLE_NANOS : UNUSED_NANOS));
            return null;
        }
        Held held = new Held();
        held.bytes = bytes;
        held.scan = table == null ? null : StateScan.of(table, feed.end(), newHolder());
        scans.put(id, held);
        return held;
    }

    /** A repeated request can open a scan on several replicas, or again after a restart. Their pieces must not mix. */
    private String newHolder() {
        return core.blueprint().self().node() + " " + host.nanos() + " "
                + core.applied().index() + " " + ++opened;
    }

    /** Called after each message. Returns the Machine's effects. */
    List<Effect> step() {
        if (!warned && feed.hasDroppedEarly()) {
            warned = true;
            host.log()
                    .warn(
                            "[{}/{} machine] drops events early. {}",
                            core.blueprint().group(),
                            core.blueprint().self().node(),
                            view("").capSentence());
        }
        if (!scans.isEmpty()) {
            release(each -> Deadline.due(each.expiresAt(), host.nanos()));
            if (!encoding) {
                scans.values().stream().filter(Held::isPending).findFirst().ifPresent(this::encode);
            }
        }
        return mutable ? core.pauseForScan(encoding) : List.of();
    }

    /** As for a snapshot, folding continues unless the state turns out to be mutable. */
    private void encode(Held held) {
        encoding = true;
        Object state = Objects.requireNonNull(core.state());
        Codec codec = core.blueprint().codec();
        FeedOffset offset = feed.end();
        String holder = newHolder();
        boolean paused = mutable;
        long began = host.nanos();
        background.execute(() -> {
            try {
                if (paused || codec.isImmutable(state)) {
                    EncodedState whole = codec.encodeState(state, Long.MAX_VALUE);
                    encoded(() -> {
                        held.scan = StateScan.of(whole, offset, holder);
                        resize(held, scans.containsValue(held) ? whole.bytes().size() : 0);
                        encodesFrom = began + (paused ? PAUSE_FACTOR * (host.nanos() - began) : 0);
                    });
                } else {
                    encoded(() -> mutable = true);
                }
            } catch (Throwable any) {
                Throwable thrown = ApplicationErrors.caught(any);
                encoded(() -> held.failure = FoldFailed.describe(thrown));
            }
        });
    }

    private void resize(Held held, long bytes) {
        budget.add(bytes - held.bytes);
        held.bytes = bytes;
    }

    private void encoded(Runnable result) {
        host.toMachine(new MachineMessage.Read(0, read -> {
            encoding = false;
            result.run();
        }));
    }

    long wakeAt() {
        long at = Deadline.NEVER;
        for (Held each : scans.values()) {
            at = Deadline.earlier(at, each.expiresAt());
        }
        return at;
    }

    /** The table is about to be closed. */
    void releaseAll() {
        release(any -> true);
    }

    private void release(Predicate<Held> which) {
        for (Iterator<Held> all = scans.values().iterator(); all.hasNext(); ) {
            Held each = all.next();
            if (which.test(each)) {
                all.remove();
                resize(each, 0);
                if (each.scan != null) {
                    each.scan.close();
                }
            }
        }
    }
}
