package io.murmuration.core.model;

import io.murmuration.core.model.request.Source;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The contents of a log entry. */
public sealed interface Payload {
    /** The approximate size in bytes of a payload, excluding any command. */
    int SMALL = 48;

    /** The approximate size, as counted against memory and message limits. */
    default int size() {
        return SMALL;
    }

    /** This payload without any result that the leader has logged with it. */
    default Payload unevaluated() {
        return this;
    }

    /** The entry with which a leader starts its term. Committing it commits all earlier entries (§8). */
    record NoOp() implements Payload {}

    /**
     * Opens a session for a Gateway (thesis 6.3). The session's number is the index of this entry, plus from feature
     * level 4 a hash of the instance id. A duplicate from the same Gateway instance returns the existing session.
     *
     * @param node the Gateway's node, to which replies are sent
     */
    record OpenSession(UUID gatewayId, String node) implements Payload {}

    /**
     * A user's command within a session.
     *
     * @param sequence the command's sequence number within the session, from 1
     * @param lowest the session's lowest unanswered sequence number when this was proposed; cached replies below it may
     *     be evicted
     */
    record Proposed(long session, long sequence, long lowest, Encoded command) implements Payload {
        @Override
        public int size() {
            return SMALL + command.size();
        }
    }

    /** A change of members (§6) or of their feature level. It takes effect as soon as it is appended. */
    record MembersSet(Members members) implements Payload {
        @Override
        public int size() {
            return SMALL + SMALL * (int) members.everyone().count();
        }
    }

    /** Advances the log time, and fires the earliest timer if it is due. A surplus tick is therefore harmless. */
    record Tick() implements Payload {}

    /**
     * Fires the earliest timer that is parked for an effect key, if there is one.
     *
     * @param queue the {@linkplain ManagedState#nameOf name} of that key
     */
    record Resume(String queue) implements Payload {
        /** Fires the earliest timer that is {@link ManagedState.OnClock}, if it is due. No effect key has this name. */
        public static Resume onClock() {
            return new Resume("");
        }

        public boolean isOnClock() {
            return queue.isEmpty();
        }

        @Override
        public int size() {
            return SMALL + 3 * queue.length();
        }
    }

    /**
     * The leader's decision, after a dry run, that a timer does not fire yet. It keeps its command and its due time.
     * From {@link FeatureLevel#LOGGED_RESULTS}, it may also complete an effect, and set the result aside as a timer.
     *
     * @param original the {@link Tick} or {@link Resume} that would have fired it, or an {@link EffectCompleted}
     */
    record Held(Payload original, ManagedState.Hold hold) implements Payload {
        /** Rejects payloads that cannot be held. */
        public Held {
            boolean result = original instanceof EffectCompleted completed
                    && completed.result() != null
                    && hold instanceof ManagedState.SetAside;
            if (!(original instanceof Tick || original instanceof Resume || result)) {
                throw new IllegalArgumentException("Only a timer or a result can be held, not " + original + ".");
            }
        }

        @Override
        public int size() {
            String text =
                    hold instanceof ManagedState.Parked parked ? parked.queue() : ((ManagedState.SetAside) hold).why();
            return original.size() + 3 * text.length();
        }
    }

    /**
     * Removes a delivered effect from the backlog. Ignored unless the effect is the first of its key.
     *
     * @param key the {@linkplain ManagedState#nameOf name} of the effect's key
     * @param result the command that the handler returned, or null
     * @param receiver for a sent command, the entry that has applied it or found it a duplicate. Needs
     *     {@link FeatureLevel#LOGGED_RESULTS}
     * @param note what only the list of a restore reads. Any but {@code NONE} excludes a receiver, and needs
     *     {@link FeatureLevel#BOUNDED_REPLIES}
     */
    record EffectCompleted(
            String key, UUID id, @Nullable Encoded result, Source.@Nullable Dependency receiver, Note note)
            implements Payload {
        /** What the result does not show. */
        public enum Note {
            NONE,
            /** The result is that of an attempt limit. */
            GIVEN_UP,
            /** A handler has returned the effect itself, which otherwise marks a command within the group. */
            ECHOED
        }

        public EffectCompleted(String key, UUID id, @Nullable Encoded result, Source.@Nullable Dependency receiver) {
            this(key, id, result, receiver, Note.NONE);
        }

        public EffectCompleted(String key, UUID id, @Nullable Encoded result) {
            this(key, id, result, null);
        }

        @Override
        public int size() {
            return SMALL + 3 * key.length() + (result == null ? 0 : result.size()) + (receiver == null ? 0 : SMALL);
        }
    }

    /**
     * Changes the stored schema of a machine of entities, or its indices.
     *
     * @param change the text of a {@code SchemaChange}
     */
    record SchemaChanged(String change) implements Payload {
        @Override
        public int size() {
            return SMALL + change.getBytes(StandardCharsets.UTF_8).length;
        }
    }

    /**
     * A command of a machine of entities with the result of the leader's fold, which replicas apply in place of their
     * own.
     *
     * @param original what has supplied the command; a {@link SchemaChanged} for that of a machine version
     * @param result not copied, and never modified
     */
    @SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the contents
    record Evaluated(Payload original, byte[] result) implements Payload {

        /**
         * The leader refuses a command with a larger result. A fold may write an entity of 16 MiB, 4 MiB of rows with
         * their index entries, 4 MiB of events and a reply of 128 KiB. Its effects and timers have no limit of their
         * own, so they get the 64 MiB of a default backlog. The rest is for keys and lengths.
         */
        public static final int RESULT_BYTES_MAX = 96 << 20;

        /** Rejects payloads that hold no command. */
        public Evaluated {
            if (!(original instanceof Proposed
                    || original instanceof Tick
                    || original instanceof Resume
                    || original instanceof EffectCompleted
                    || original instanceof SchemaChanged)) {
                throw new IllegalArgumentException("Only a command has a result, not " + original + ".");
            }
        }

        @Override
        public Payload unevaluated() {
            return original;
        }

        @Override
        public int size() {
            return original.size() + result.length;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Evaluated that
                    && original.equals(that.original)
                    && Arrays.equals(result, that.result);
        }

        @Override
        public int hashCode() {
            return 31 * original.hashCode() + Arrays.hashCode(result);
        }

        @Override
        public String toString() {
            return "Evaluated[" + original + ", " + result.length + " bytes]";
        }
    }

    /** Changes the retention of idempotency keys. */
    record RetentionSet(ManagedState.Retention retention) implements Payload {}

    /**
     * The leader's answer to an operator's hold or release. It follows every entry with which that leader fires a held
     * timer.
     *
     * @param request the index of the command that it answers
     * @param setting the kinds of work that the leader's own setting holds, as bits
     * @param running some of the held effects whose attempt has not ended, or whose result is not applied; empty if
     *     there is none
     */
    record HoldReport(long request, String leader, int setting, List<UUID> running) implements Payload {
        /** Copies the list. */
        public HoldReport {
            running = List.copyOf(running);
        }
    }

    /**
     * The leader's decision, after a dry run, that a command is not folded. It is logged in the command's place, so no
     * replica and no later release can decide otherwise.
     *
     * @param original a {@link Proposed}, a {@link Tick}, a {@link Resume} or an {@link EffectCompleted}
     * @param reply the cause, and the text for the caller
     */
    record Aborted(Payload original, ClientRpc.Reply.Aborted reply) implements Payload {
        /** Rejects payloads that hold no command. */
        public Aborted {
            if (!(original instanceof Proposed
                    || original instanceof Tick
                    || original instanceof Resume
                    || original instanceof EffectCompleted)) {
                throw new IllegalArgumentException("Only a command can be aborted, not " + original + ".");
            }
        }

        @Override
        public int size() {
            return original.size() + 3 * reply.why().length();
        }
    }
}
