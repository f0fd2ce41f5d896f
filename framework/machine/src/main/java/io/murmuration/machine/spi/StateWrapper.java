package io.murmuration.machine.spi;

/**
 * A state that adds its own data to the state of another machine, for libraries that {@linkplain MachineSpi#derive
 * build on a machine}. Implement it with a record that has one type parameter, and whose other components are
 * immutable. The content is checked, stored, aliased and migrated like a state of its own, but must not be bound to a
 * Pekko serializer.
 *
 * @param <S> the type of the content
 */
public interface StateWrapper<S> {
    /** {@return the other machine's state} */
    S content();

    /**
     * Replaces the content.
     *
     * @param content another state of the other machine
     * @return a wrapper with that content and this one's other components
     */
    StateWrapper<S> withContent(S content);
}
