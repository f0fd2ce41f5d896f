package io.murmuration;

/**
 * A value that was read from the state, with its log index. The value reflects every entry up to that index and none
 * after it.
 *
 * @param index the index of the last applied entry
 * @param value the value that was read
 * @param <T> the type of the value
 */
public record Indexed<T>(long index, T value) {}
