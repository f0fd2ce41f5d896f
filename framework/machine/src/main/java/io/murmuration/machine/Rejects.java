package io.murmuration.machine;

/**
 * Declares the type of the values with which a command can be rejected. The fold returns one with
 * {@link Applied#rejectedWith}, and the caller gets it from {@code NotAppliedException.Rejected#value}.
 *
 * <pre>{@code
 * record Reserve(String item, int quantity) implements Command<Long>, Rejects<Shortage> {}
 * }</pre>
 *
 * @param <E> a record, an enum or a sealed interface
 */
public interface Rejects<E> {}
