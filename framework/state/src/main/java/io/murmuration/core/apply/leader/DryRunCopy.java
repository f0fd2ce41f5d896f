package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.internal.ApplicationErrors;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A copy of a Machine's replicated state for dry runs. It shares nothing mutable with the original. */
public final class DryRunCopy {
    final @Nullable AppliedState<?> state;
    /** Whether the application's state is mutable, so that a fold that is aborted may have changed the copy. */
    final boolean mutable;
    /** Why there is no copy. */
    final @Nullable Throwable failure;

    private DryRunCopy(@Nullable AppliedState<?> state, boolean mutable, @Nullable Throwable failure) {
        this.state = state;
        this.mutable = mutable;
        this.failure = failure;
    }

    /** May be slow, and may run on any thread while folding is paused. A mutable state must fit {@code bytesMax}. */
    static <S> DryRunCopy of(Blueprint<S> blueprint, Image<?> image, ToLongFunction<Object> bytesMax) {
        return completing(image.state(), blueprint.codec(), bytesMax, () -> {
            AppliedState<S> copy = new AppliedState<>(
                    blueprint.forDryRuns(), image.members(), blueprint.machine().initial());
            copy.restore(image);
            return copy;
        });
    }

    /** Like {@link #of}, for a copy that lacks only the application's state. Takes no time for its timers and keys. */
    static DryRunCopy completing(
            Object original, Codec codec, ToLongFunction<Object> bytesMax, Supplier<AppliedState<?>> rest) {
        try {
            boolean mutable = !codec.isImmutable(original);
            AppliedState<?> copy = rest.get();
            if (mutable && copy.schema() != null) {
                // Only a wrapper can be mutable, and the Evaluator copies that for each fold.
                copy.replaceState(original);
            } else {
                copy.replaceState(
                        mutable
                                ? codec.decodeState(codec.encodeState(original, bytesMax.applyAsLong(original)))
                                : original);
            }
            return new DryRunCopy(copy, mutable, null);
        } catch (Throwable failure) {
            return new DryRunCopy(null, true, ApplicationErrors.caught(failure));
        }
    }

    @Override
    public String toString() {
        return state == null ? "no copy" : "copy at " + state.applied();
    }
}
