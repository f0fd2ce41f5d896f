package io.murmuration.testkit.sim.tenancy;

import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.List;

/**
 * The cluster and the tenants of one seed. The chosen limit is small, and all others are out of reach.
 *
 * @param shards 0 for a single group
 * @param noisy the number of noisy tenants
 * @param margin an equal share of the limit is this many times what the quiet tenant uses at most
 * @param route how the noisy tenants emit their effects
 * @param fanOut how many effects one of their folds emits
 */
record TenancyProfile(
        long seed,
        SharedLimit limit,
        int shards,
        Storage storage,
        int nodes,
        int noisy,
        int margin,
        Route route,
        int fanOut,
        boolean scopesEffectKeys,
        long snapshotBytes) {
    /** The election timeout, T. */
    static final long T = 500 * FaultProfile.MILLI;

    /** The size of a large reply, effect or query. */
    static final int LARGE_BYTES = 2_000;

    /** No less than what a small key, effect or waiting query counts toward a limit in bytes. */
    static final int SMALL_BYTES = 500;

    /** No less than what a key counts without its reply. Keys may use half of their retention's size. */
    private static final int KEY_BYTES = 170;

    private static final int AMPLE = 1 << 24;

    enum Storage {
        HEAP,
        DISK,
        /** Each process chooses for itself. */
        MIXED
    }

    enum Route {
        CALLERS,
        TIMERS,
        SENT_COMMANDS
    }

    /** Consecutive turns alternate between one group and shards, and then between the kinds of storage. */
    static TenancyProfile draw(long seed, SharedLimit limit, long turn) {
        SimRandom random = SimRandom.named(seed, "tenancy profile");
        boolean sharded = Math.floorMod(turn, 2) == 1;
        return new TenancyProfile(
                seed,
                limit,
                sharded ? 2 : 0,
                Storage.values()[Math.floorMod(turn / 2, Storage.values().length)],
                sharded && random.nextBoolean() ? 4 : 3,
                random.pick(List.of(1, 1, 2, 3, 5)),
                random.nextInt(2, 5),
                random.pick(List.of(Route.values())),
                random.pick(List.of(1, 1, 3, 20)),
                random.nextBoolean() || limit == SharedLimit.EFFECT_KEY,
                random.pick(List.of(4_000L, 20_000L, (long) AMPLE)));
    }

    /** The size of the chosen limit, in small keys, effects or waits. */
    int capacity() {
        int quiet = limit.isBacklog() ? QuietTenant.EFFECTS : limit.isOfNode() ? QuietTenant.WAITS : QuietTenant.KEYS;
        return (noisy + 1) * margin * quiet;
    }

    /** A backlog whose reserve gives each tenant half of an equal share of the capacity. */
    private int backlog() {
        return (int) Math.ceil(2 * Math.sqrt(noisy + 1) * capacity());
    }

    /** About how many of the noisy tenants' keys, effects or waits reach the limit. */
    int noiseToFill() {
        int small = limit.isBacklog() ? backlog() * 3 / 4 : capacity();
        return isLarge() ? small * SMALL_BYTES / LARGE_BYTES : small;
    }

    /** Whether the noisy tenants send few large values, so that the quiet tenant may have more than each of them. */
    boolean isLarge() {
        return limit == SharedLimit.REPLIES || limit == SharedLimit.EFFECT_BYTES || limit == SharedLimit.WAITER_BYTES;
    }

    long keyBytesMax() {
        return switch (limit) {
            case KEYS, REFUSED_KEYS -> 2L * KEY_BYTES * capacity();
            case REPLIES -> (long) SMALL_BYTES * capacity();
            default -> AMPLE;
        };
    }

    int effectsMax() {
        return limit == SharedLimit.EFFECTS || limit == SharedLimit.EFFECT_KEY ? backlog() : AMPLE;
    }

    long effectBytesMax() {
        return limit == SharedLimit.EFFECT_BYTES ? (long) SMALL_BYTES * backlog() : AMPLE;
    }

    int waitersMax() {
        return limit == SharedLimit.WAITERS ? capacity() : AMPLE;
    }

    int streamsMax() {
        return limit == SharedLimit.STREAMS ? capacity() : AMPLE;
    }

    long waiterBytesMax() {
        return limit == SharedLimit.WAITER_BYTES ? (long) SMALL_BYTES * capacity() : AMPLE;
    }

    /** Unless the machine scopes effect keys, the application must keep those of its tenants apart. */
    String effectKey(String tenant, int number) {
        return scopesEffectKeys ? "invoice-" + number : "invoice-" + number + "-of-" + tenant;
    }
}
