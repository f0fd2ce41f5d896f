package io.murmuration;

/**
 * The answer to a query, with a version to pass to {@link GroupClient#awaitChange}.
 *
 * @param value the answer
 * @param version a hash of the answer, as 32 hexadecimal digits. It is the same on every node whose release encodes the
 *     answer alike. Versions have no order
 * @param <R> the type of the answer
 */
public record Versioned<R>(R value, String version) {}
