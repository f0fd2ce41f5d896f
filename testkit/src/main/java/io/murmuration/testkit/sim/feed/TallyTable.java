package io.murmuration.testkit.sim.feed;

import io.murmuration.Feed;
import io.murmuration.actor.feed.Target;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A database with one shard's tallies, which all nodes share. Its transactions fail before or after their commit. */
final class TallyTable implements Target<Tallies.Changed> {
    final Map<String, Tallies.Tally> tallies = new TreeMap<>();
    private final SimEngine engine;
    private final SimRandom random;
    private final double failures;
    private String position = "";
    private long downUntil;

    TallyTable(SimEngine engine, SimRandom random) {
        this.engine = engine;
        this.random = random;
        this.failures = random.nextBoolean() ? 0 : 0.03;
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
        mayFail();
        if (!from.equals(position)) {
            throw new IOException("The position has moved.");
        }
        engine.trace("a projection goes from '" + from + "' to '" + to + "'");
        position = to;
        if (resets) {
            tallies.clear();
        }
        engine.checked(() -> items.forEach(this::apply));
        mayFail();
    }

    private void apply(Feed.Item<Tallies.Changed> item) {
        if (item instanceof Feed.Event<Tallies.Changed> event) {
            replace(event.key(), event.value().before(), event.value().after(), item);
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
