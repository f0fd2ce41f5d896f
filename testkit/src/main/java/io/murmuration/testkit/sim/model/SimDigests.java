package io.murmuration.testkit.sim.model;

import io.murmuration.core.model.hash.ValueDigests;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Stands in for the production digests in a run without encoding. All nodes share one JVM, so a hash code will do. */
final class SimDigests implements ValueDigests {
    private record Kind(long shape, String label) implements Form {}

    private static final Kind OUTPUTS = new Kind(1, "the replies and actions");
    private static final Kind STATE = new Kind(2, "the state");

    @Override
    public Form ofReply(Object command) {
        return OUTPUTS;
    }

    @Override
    public Form ofAction(Object value) {
        return OUTPUTS;
    }

    @Override
    public Form ofState() {
        return STATE;
    }

    @Override
    public Form withShape(long shape) {
        return shape == STATE.shape() ? STATE : OUTPUTS;
    }

    @Override
    public long hash(Form form, @Nullable Object value) {
        return Objects.hashCode(value);
    }

    @Override
    public OptionalLong hashState(Form form, Object state, BooleanSupplier cancelled) {
        return OptionalLong.of(state.hashCode());
    }
}
