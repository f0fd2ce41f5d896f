package io.murmuration.actor;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.EncodedState;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps replicas from sharing a mutable initial state. A fold that modifies its state in place also modifies
 * {@link io.murmuration.machine.StateMachine#initial}, so a replica that restarts in this process would replay its log
 * onto a state that already includes it. Thread-safe.
 */
final class InitialStates {

    private static final long BYTES_MAX = Integer.MAX_VALUE - 64;

    /** One for each mutable initial state that is in use and still reachable. */
    private static final List<Used> USED = new ArrayList<>();

    /** {@code unmodified} is null if the state does not survive encoding, and so cannot be copied. */
    private record Used(
            WeakReference<Object> state, @Nullable EncodedState unmodified) {}

    private InitialStates() {}

    /**
     * The state that a replica starts from. The first replica gets the object itself, because a copy may iterate its
     * hash collections in another order than the log was written with. Later ones get a copy of its first contents.
     */
    @SuppressWarnings("unchecked") // the copy is decoded from the bytes of an S
    static synchronized <S> S unshared(S initial, Codec codec) {
        USED.removeIf(used -> used.state().refersTo(null));
        for (Used used : USED) {
            if (used.state().refersTo(initial)) {
                return used.unmodified() == null ? initial : (S) codec.decodeState(used.unmodified());
            }
        }
        if (!codec.isImmutable(initial)) {
            USED.add(new Used(new WeakReference<>(initial), encoded(initial, codec)));
        }
        return initial;
    }

    private static @Nullable EncodedState encoded(Object initial, Codec codec) {
        try {
            return codec.encodeState(initial, BYTES_MAX);
        } catch (Codec.CodecException unencodable) {
            return null;
        }
    }
}
