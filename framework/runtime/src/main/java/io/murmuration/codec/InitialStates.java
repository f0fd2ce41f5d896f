package io.murmuration.codec;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.Verification;
import io.murmuration.machine.spi.StateWrapper;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps replicas from sharing a mutable initial state. A fold that modifies its state in place also modifies
 * {@link io.murmuration.machine.StateMachine#initial}, so a replica that restarts in this process would replay its log
 * onto a state that already includes it. Thread-safe.
 */
public final class InitialStates {

    private static final long BYTES_MAX = Integer.MAX_VALUE - 64;

    /** One for each mutable initial state that is in use and still reachable. Guarded by the class. */
    private static final List<Used> USED = new ArrayList<>();

    /**
     * A mutable initial state in use. Serializers run under its lock, so one that blocks delays only replicas with the
     * same initial state.
     */
    private static final class Used {
        final WeakReference<Object> state;

        /** Null until the first replica has taken the object. */
        volatile @Nullable Contents first;

        Used(Object state) {
            this.state = new WeakReference<>(state);
        }
    }

    /**
     * An initial state's contents before any fold ran.
     *
     * @param encoded null if the state cannot be encoded at all
     * @param copyable whether it decodes to the same value
     */
    private record Contents(@Nullable EncodedState encoded, boolean copyable) {}

    private InitialStates() {}

    /**
     * Returns the state that a replica starts from. The first replica gets the object itself, because a copy may
     * iterate its hash collections in a different order than when the log was written. Later replicas get a copy of its
     * original contents.
     *
     * @throws IllegalStateException if a fold has modified it and it cannot be copied
     */
    @SuppressWarnings("unchecked")
    public // the copy is decoded from the bytes of an S
    static <S> S unshared(S initial, Codec codec) {
        // Many wrappers may hold the same object.
        if (initial instanceof StateWrapper<?> wrapper) {
            return (S) withUnsharedContent(wrapper, codec);
        }
        if (!isInUse(initial) && codec.isImmutable(initial)) {
            return initial;
        }
        Used used = register(initial);
        Contents first;
        synchronized (used) {
            first = used.first;
            if (first == null) {
                used.first = capture(initial, codec);
                return initial;
            }
        }
        if (first.copyable() && first.encoded() != null) {
            return (S) codec.decodeState(first.encoded());
        }
        if (!Objects.equals(first.encoded(), capture(initial, codec).encoded())) {
            throw new IllegalStateException("A fold has modified the initial state "
                    + initial.getClass().getName()
                    + ", which does not survive encoding and so cannot be copied. The log would be applied to it"
                    + " twice. Restart the process, and make the folds return a new state.");
        }
        return initial;
    }

    private static <C> StateWrapper<C> withUnsharedContent(StateWrapper<C> wrapper, Codec codec) {
        return wrapper.withContent(unshared(wrapper.content(), codec));
    }

    /** Whether a replica has this object as its state, and may be modifying it. */
    static synchronized boolean isInUse(Object initial) {
        if (initial instanceof StateWrapper<?> wrapper) {
            return isInUse(Objects.requireNonNull(wrapper.content()));
        }
        Used used = find(initial);
        return used != null && used.first != null;
    }

    private static synchronized Used register(Object initial) {
        Used used = find(initial);
        if (used == null) {
            used = new Used(initial);
            USED.add(used);
        }
        return used;
    }

    private static @Nullable Used find(Object initial) {
        USED.removeIf(used -> used.state.refersTo(null));
        return USED.stream()
                .filter(used -> used.state.refersTo(initial))
                .findFirst()
                .orElse(null);
    }

    private static Contents capture(Object initial, Codec codec) {
        try {
            Verification<EncodedState> result = codec.encodeAndVerifyState(initial, BYTES_MAX);
            return new Contents(result.encoded(), result.failure() == null);
        } catch (Codec.CodecException unencodable) {
            return new Contents(null, false);
        }
    }
}
