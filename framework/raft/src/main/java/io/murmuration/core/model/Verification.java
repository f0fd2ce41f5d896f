package io.murmuration.core.model;

import org.jspecify.annotations.Nullable;

/**
 * An encoded state or snapshot, and the result of comparing its decoded form with the original.
 *
 * @param encoded the encoded form
 * @param failure a description of the difference with the path of its field, or the reason why the comparison was not
 *     completed; null if the two match
 * @param <T> the encoded form's type
 */
public record Verification<T>(T encoded, @Nullable String failure) {}
