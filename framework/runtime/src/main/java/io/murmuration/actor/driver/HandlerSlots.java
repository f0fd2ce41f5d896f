package io.murmuration.actor.driver;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the calls of effect handlers that have not returned on a node, and so the threads that they block.
 * Thread-safe.
 *
 * <p>A share is relative to the slots that are still free, so handlers that block always leave some to the others. One
 * type of effect in one group, a <em>lane</em>, can take half of the slots, and one type or group three quarters. A
 * lane without a call may exceed these shares. The last eighth is reserved for types with few calls, and half of it for
 * types without any.
 */
public final class HandlerSlots {
    /** The default of {@code murmuration.effect-handlers-max}. */
    static final int DEFAULT_MAX = 128;

    private final int reserved;

    // Guarded by this, as are all fields of the shares and lanes.
    private final Map<String, Integer> usedByType = new HashMap<>();
    private final Set<Lane> waiting = new LinkedHashSet<>();
    private int free;

    private static final class Lane {
        final Share group;
        final String type;
        final Runnable wake;
        int used;

        /** Whether one of its slots was given to it while it waited, and has not been claimed. */
        boolean granted;

        Lane(Share group, String type, Runnable wake) {
            this.group = group;
            this.type = type;
            this.wake = wake;
        }
    }

    public HandlerSlots(int max) {
        this.free = max;
        this.reserved = max / 8;
    }

    /** The slots of one replica. */
    final class Share {
        private final Map<String, Lane> lanes = new LinkedHashMap<>();
        private int used;
        private volatile boolean hasGrants;

        /** Takes a slot. If there is none, {@code wake} runs on any thread once the next call will succeed. */
        boolean acquire(String type, Runnable wake) {
            synchronized (HandlerSlots.this) {
                Lane lane = lanes.computeIfAbsent(type, first -> new Lane(this, type, wake));
                if (lane.granted) {
                    lane.granted = false;
                } else if (admits(lane)) {
                    count(lane, 1);
                } else {
                    waiting.add(lane);
                    return false;
                }
                return true;
            }
        }

        void release(String type) {
            change(() -> {
                Lane lane = lanes.get(type);
                if (lane != null && lane.used > 0) {
                    count(lane, -1);
                }
            });
        }

        /** Passes on the slots that were granted for effects that no longer wait. */
        void releaseUnclaimed() {
            if (hasGrants) {
                change(this::revokeGrants);
            }
        }

        /** Stops waiting. Calls that have not returned keep their slots. */
        void close() {
            change(() -> {
                lanes.values().forEach(waiting::remove);
                revokeGrants();
            });
        }

        private void revokeGrants() {
            hasGrants = false;
            for (Lane lane : lanes.values()) {
                if (lane.granted) {
                    lane.granted = false;
                    count(lane, -1);
                }
            }
        }
    }

    Share join() {
        return new Share();
    }

    /** Frees slots, and grants them to the lanes that wait. */
    private void change(Runnable freeing) {
        List<Runnable> wakes = new ArrayList<>();
        synchronized (this) {
            freeing.run();
            for (Lane lane = next(); lane != null; lane = next()) {
                waiting.remove(lane);
                count(lane, 1);
                lane.granted = true;
                lane.group.hasGrants = true;
                wakes.add(lane.wake);
            }
        }
        wakes.forEach(Runnable::run);
    }

    /** Of the lanes with the fewest slots, the one that has waited longest. */
    private @Nullable Lane next() {
        Lane best = null;
        for (Lane lane : waiting) {
            if ((best == null || lane.used < best.used) && admits(lane)) {
                best = lane;
            }
        }
        return best;
    }

    private boolean admits(Lane lane) {
        int ofType = usedByType.getOrDefault(lane.type, 0);
        if (free <= reserved) {
            return ofType < free && (ofType == 0 || free > reserved / 2);
        }
        return lane.used == 0 || (lane.used < free && Math.max(ofType, lane.group.used) < 3L * free);
    }

    private void count(Lane lane, int slots) {
        free -= slots;
        lane.used += slots;
        lane.group.used += slots;
        usedByType.merge(lane.type, slots, Integer::sum);
    }
}
