package io.murmuration.machine;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options that were set on a {@link StateMachine.Builder}, for tests and tools.
 *
 * @param rejectsOnException whether an exception in a fold rejects its command instead of stopping the replica
 * @param effects the classes of the effects that folds may emit
 * @param backlog the limit of undelivered effects
 * @param retention how long idempotency keys are kept
 * @param version the highest machine version that these folds implement
 * @param upgrade creates the command that is applied when the version rises, or null if there is none
 * @param entities whether the state is {@link Entities}
 * @param limitsKeyBytes whether the machine has set the retention's size, so that a disk does not raise it
 * @param refusesKeys whether a new key is refused when it would drop another early
 * @param publishing the type and retention of events, or null if the machine has no feed
 */
public record MachineOptions(
        boolean rejectsOnException,
        List<Class<?>> effects,
        Backlog backlog,
        Retention retention,
        int version,
        @Nullable Upgrade upgrade,
        boolean entities,
        boolean limitsKeyBytes,
        boolean refusesKeys,
        @Nullable Publishing publishing) {

    /** Copies the list. */
    public MachineOptions {
        effects = List.copyOf(effects);
    }

    /** {@return whether the leader folds each command once before it logs it, so that it can still refuse it} */
    public boolean needsDryRun() {
        return rejectsOnException || entities || refusesKeys || publishing != null || !effects.isEmpty();
    }

    /**
     * The feed of a machine.
     *
     * @param type the type of all events
     * @param time how long an event is kept, measured in {@link Meta#elapsed}
     * @param bytes the maximum size of the events of one group or shard
     */
    public record Publishing(Class<?> type, Duration time, long bytes) {
        /** Checks the ranges. */
        public Publishing {
            if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(36_500)) > 0) {
                throw new IllegalArgumentException("Events can be kept for 1 ms to 100 years, not for " + time + ".");
            }
            if (bytes < 4_096) {
                throw new IllegalArgumentException("Events need at least 4 KiB, not " + bytes + " bytes.");
            }
        }
    }

    /**
     * The limit of undelivered effects. One key may use a tenth of it.
     *
     * @param effects their maximum number
     * @param bytes their maximum size
     */
    public record Backlog(int effects, long bytes) {
        /** 100,000 effects and 64 MiB. */
        public static final Backlog DEFAULT = new Backlog(100_000, 64L << 20);

        /** Checks that both limits are positive. */
        public Backlog {
            if (effects < 1 || bytes < 1) {
                throw new IllegalArgumentException("The limits of the effect backlog must be positive, but are "
                        + effects + " effects and " + bytes + " bytes.");
            }
        }
    }

    /**
     * The retention of idempotency keys.
     *
     * @param time how long a key is kept, measured in {@link Meta#elapsed}
     * @param bytes the maximum size of all keys and their replies
     */
    public record Retention(Duration time, long bytes) {
        /** 24 hours and 64 MiB. */
        public static final Retention DEFAULT = new Retention(Duration.ofHours(24), 64L << 20);

        /** Checks the ranges. */
        public Retention {
            if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(36_500)) > 0) {
                throw new IllegalArgumentException(
                        "Idempotency keys can be kept for 1 ms to 100 years, not for " + time + ".");
            }
            if (bytes < 4_096 || bytes > 1L << 30) {
                throw new IllegalArgumentException("Idempotency keys can use 4 KiB to 1 GiB, not " + bytes + " bytes.");
            }
        }
    }

    /** Creates the command that migrates the state to a new machine version. */
    @FunctionalInterface
    public interface Upgrade {
        /**
         * Creates the command. This must be a pure function, because it may run many times. With a plain state, later
         * releases must give the same answer for an activation that has happened.
         *
         * @param from the version until now
         * @param to the version from this entry on, which may skip some
         * @return a command that has a fold, or null if this activation needs none
         */
        @Nullable
        Command<?> command(int from, int to);
    }
}
