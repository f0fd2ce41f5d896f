package io.murmuration.testkit.sim.feed;

import io.murmuration.Feed;
import io.murmuration.actor.feed.Target;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A database with one shard's tallies, which all nodes share. Its transactions fail before or after their commit, and
 * at times it refuses all events.
 */
final class TallyTable implements Target<Tallies.Changed> {
    final Map<String, Tallies.Tally> tallies = new TreeMap<>();
    private final SimEngine engine;
    private final Runnable writes;
    private final SimRandom random;
    private final double failures;
    private final SimRandom refusals;

    /** The tallies at each offset that it has had. A resumed target keeps later ones, but the next event fits these. */
    private final Map<FeedOffset, Map<String, Tallies.Tally>> earlier = new HashMap<>();

    /** The offsets that it has seen between two events of one log entry. */
    private final Set<FeedOffset> insideEntries = new HashSet<>();

    /** The entry of the event before each offset. */
    private final Map<FeedOffset, List<Long>> entries = new HashMap<>();

    /** The position from which only a rebuild may reset it, while the condition holds. */
    private String kept = "";

    private BooleanSupplier keeps = () -> false;
    private long refusesUntil;
    private long furthest;
    boolean mayResume;
    private String position = "";
    private long downUntil;

    TallyTable(SimEngine engine, SimRandom random, Runnable writes) {
        this.writes = writes;
        this.engine = engine;
        this.random = random;
        this.failures = random.nextBoolean() ? 0 : 0.03;
        this.refusals = engine.random("projection refusals");
        earlier.put(FeedOffset.START, Map.of());
    }

    String position() {
        return position;
    }

    static @Nullable FeedOffset offsetIn(String position) {
        return position.isEmpty() || position.contains("loading") ? null : FeedOffset.parse(position.split(" ", -1)[1]);
    }

    /** The most events that it has ever reflected. */
    long furthest() {
        return furthest;
    }

    boolean refuses() {
        return !engine.isCalm() && engine.now() < refusesUntil;
    }

    void keep(String at, BooleanSupplier condition) {
        kept = at;
        keeps = condition;
    }

    private void mayFail() throws IOException {
        if (engine.isCalm()) {
            return;
        }
        if (random.chance(failures / 10)) {
            downUntil = engine.now() + random.around(FaultProfile.SECOND);
        }
        if (engine.now() < downUntil || random.chance(failures)) {
            throw new IOException("The connection is lost.");
        }
    }

    @Override
    public String open() throws IOException {
        mayFail();
        return position;
    }

    @Override
    public void write(String from, String to, boolean resets, List<Feed.Item<Tallies.Changed>> items)
            throws IOException {
        writes.run();
        mayFail();
        if (!from.equals(position)) {
            throw new IOException("The position has moved.");
        }
        if (!items.isEmpty() && items.get(0) instanceof Feed.Event<?>) {
            if (refusals.chance(failures / 5)) {
                refusesUntil = engine.now() + refusals.around(8 * FaultProfile.SECOND);
            }
            if (refuses()) {
                throw new IOException("A constraint is violated.");
            }
        }
        engine.trace("a projection goes from '" + from + "' to '" + to + "'");
        engine.checked(() -> commit(to, resets, items));
        mayFail();
    }

    private void commit(String to, boolean resets, List<Feed.Item<Tallies.Changed>> items) {
        FeedOffset next = offsetIn(to);
        if (resets) {
            boolean rebuilds = !to.startsWith(position.split(" ", -1)[0] + " ");
            if (!rebuilds && position.equals(kept) && keeps.getAsBoolean()) {
                throw Invariant.TARGET_KEPT.violatedBy("A projection has erased " + this + " without a rebuild.");
            }
            tallies.clear();
        } else if (items.isEmpty() && next != null && !next.equals(offsetIn(position))) {
            Map<String, Tallies.Tally> had = earlier.get(next);
            if (had == null || !mayResume) {
                throw Invariant.EVENT_ONCE.violatedBy("A projection has moved " + this + " to '" + to + "'.");
            }
            tallies.clear();
            tallies.putAll(had);
        }
        FeedOffset from = resets ? null : offsetIn(position);
        position = to;
        furthest = Math.max(furthest, next == null ? 0 : next.count());
        items.forEach(this::apply);
        noteEntries(from, items);
        requireBetweenEntries(from, "A projection has committed");
        requireBetweenEntries(next, "A projection has committed");
    }

    private void noteEntries(@Nullable FeedOffset from, List<Feed.Item<Tallies.Changed>> items) {
        FeedOffset before = from;
        for (Feed.Item<Tallies.Changed> item : items) {
            if (item instanceof Feed.Event<Tallies.Changed> event) {
                List<Long> entry = Tallies.entryOf(event);
                if (before != null && !entry.isEmpty() && entry.equals(entries.get(before))) {
                    insideEntries.add(before);
                }
                before = FeedOffset.parse(event.offset());
                entries.put(before, entry);
            }
        }
    }

    void requireBetweenEntries(@Nullable FeedOffset offset, String act) {
        if (insideEntries.contains(offset)) {
            throw Invariant.WHOLE_ENTRIES.violatedBy(act + " the events up to " + offset + ", inside a log entry.");
        }
    }

    private void apply(Feed.Item<Tallies.Changed> item) {
        if (item instanceof Feed.Event<Tallies.Changed> event) {
            replace(event.key(), event.value().before(), event.value().after(), item);
            earlier.put(FeedOffset.parse(event.offset()), Map.copyOf(tallies));
        } else if (item instanceof Feed.State<?> state) {
            Map<String, Tallies.Tally> values =
                    state.value() instanceof Tallies.Tally one ? Map.of(state.key(), one) : Tallies.in(state.value());
            values.forEach((key, tally) -> replace(key, Tallies.NONE, tally, item));
        }
    }

    private void replace(String key, Tallies.Tally before, Tallies.Tally after, Feed.Item<?> item) {
        Tallies.Tally held = tallies.getOrDefault(key, Tallies.NONE);
        if (!held.equals(before)) {
            throw Invariant.EVENT_ONCE.violatedBy("A projection with " + held + " was given " + item + ".");
        }
        tallies.put(key, after);
        tallies.remove(key, Tallies.NONE);
    }

    @Override
    public String toString() {
        return tallies + " at '" + position + "'";
    }
}
