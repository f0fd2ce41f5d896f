package io.murmuration.testkit.sim.model;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Fold;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.InheritedLimits;
import io.murmuration.machine.internal.PageQuery;
import io.murmuration.machine.spi.Relayed;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Surrounds each fold of a machine. Unlike an observer, it also sees dry runs and exceptions. */
public interface FoldInterceptor {

    /** Must return or throw what {@code fold} does. */
    Applied<?, ?> around(Object before, Command<?> command, Meta meta, Supplier<Applied<?, ?>> fold);

    /** Returns the same machine with this interceptor. */
    default <S> StateMachine<S> in(StateMachine<S> machine) {
        return machine.spi().derive(this::rebuilt);
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // the application's builder has checked the types
    private <S> StateMachine<S> rebuilt(StateMachine<S> inner) {
        StateMachine.Builder<S> builder = StateMachine.startingFrom(inner.initial());
        Fold<S, Command<?>, Object> fold = (state, command, meta) ->
                (Applied<S, Object>) around(state, command, meta, () -> inner.apply(state, command, meta));
        inner.commands().forEach(type -> builder.on((Class) type, (Fold) fold));
        for (Class type : inner.queries()) {
            builder.answering(
                    type, (BiFunction) Objects.requireNonNull(((PageQuery.Source) inner.spi()).functionOf(type)));
        }
        MachineOptions options = inner.options();
        for (Class<?> effect : options.effects()) {
            builder.emitting(effect);
            if (Relayed.class.isAssignableFrom(effect)) {
                builder.spi().relaying(effect, inner.spi().relayed());
            }
        }
        if (options.rejectsOnException()) {
            builder.rejectingOnException();
        }
        InheritedLimits.copy(options, builder);
        builder.version(options.version());
        if (options.upgrade() != null) {
            builder.version(options.version(), options.upgrade());
        }
        return builder.coveringAll(inner.commands());
    }
}
