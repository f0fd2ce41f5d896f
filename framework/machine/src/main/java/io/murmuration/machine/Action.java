package io.murmuration.machine;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A change to timers, effects, the feed or an entity that a fold requests through {@link Applied}. It takes effect
 * atomically with the fold's state. A key can be any text.
 */
public sealed interface Action {
    /** {@return the key of the timer, effect or event} */
    String key();

    /**
     * Schedules a command, and replaces any timer with the same key.
     *
     * @param key identifies the timer within the group
     * @param delay the time until the command is applied, measured in {@link Meta#elapsed}
     * @param command the command
     * @param at the {@link Meta#clock} from which it is applied, in place of the delay; or null
     */
    record Schedule(
            String key,
            Duration delay,
            Command<?> command,
            @Nullable Instant at) implements Action {
        private static final Duration DELAY_MAX = Duration.ofDays(365_000);
        private static final Instant AT_MAX = Instant.parse("9999-12-31T00:00:00Z");

        /**
         * Rejects null. A negative delay becomes zero, and one above 1,000 years is capped. An instant is rounded up to
         * milliseconds, and limited to the years 1970 to 9999.
         */
        public Schedule {
            if (at != null) {
                at = at.isAfter(AT_MAX)
                        ? AT_MAX
                        : at.isBefore(Instant.EPOCH)
                                ? Instant.EPOCH
                                : at.plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
            }
            Keys.requireForAction(key);
            Objects.requireNonNull(command, "A timer needs a command.");
            if (Objects.requireNonNull(delay, "A timer needs a delay.").isNegative()) {
                delay = Duration.ZERO;
            } else if (delay.compareTo(DELAY_MAX) > 0) {
                delay = DELAY_MAX;
            }
        }

        /**
         * Schedules a command after a delay.
         *
         * @param key identifies the timer within the group
         * @param delay the time until the command is applied
         * @param command the command
         */
        public Schedule(String key, Duration delay, Command<?> command) {
            this(key, delay, command, null);
        }

        /**
         * Schedules a command at a wall-clock time, like {@link Applied#scheduleAt}.
         *
         * @param key identifies the timer within the group
         * @param at the time from which the command is applied
         * @param command the command
         */
        public Schedule(String key, Instant at, Command<?> command) {
            this(key, Duration.ZERO, command, Objects.requireNonNull(at, "A timer needs a time."));
        }
    }

    /**
     * Cancels a timer, if it is pending.
     *
     * @param key the timer's key
     */
    record Cancel(String key) implements Action {
        /** Rejects null. */
        public Cancel {
            Keys.requireForAction(key);
        }
    }

    /** Deletes the entity of the fold. */
    record Delete() implements Action {
        /** {@return an empty text} */
        @Override
        public String key() {
            return "";
        }
    }

    /**
     * Emits an effect.
     *
     * @param key effects with the same key are first delivered in order
     * @param effect the value for the handler
     */
    record Emit(String key, Object effect) implements Action {
        /** Rejects null. */
        public Emit {
            Keys.requireForAction(key);
            Objects.requireNonNull(effect, "The effect must not be null.");
        }
    }

    /**
     * Publishes an event to the group's feed.
     *
     * @param key what the event is about. If it is empty, an entity's fold uses the entity's key
     * @param event the value for the consumers
     */
    record Publish(String key, Object event) implements Action {
        /** Rejects null. */
        public Publish {
            Objects.requireNonNull(key, "The key of an event must not be null.");
            Objects.requireNonNull(event, "The event must not be null.");
        }
    }
}
