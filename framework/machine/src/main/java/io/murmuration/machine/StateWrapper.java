package io.murmuration.machine;

/**
 * A state that adds its own data to the state of another machine.
 *
 * @param <S> the type of the content
 * @deprecated Moved to {@link io.murmuration.machine.spi.StateWrapper}.
 */
@Deprecated(since = "0.3.0")
public interface StateWrapper<S> extends io.murmuration.machine.spi.StateWrapper<S> {
    @Override
    S content();

    @Override
    StateWrapper<S> withContent(S content);
}
