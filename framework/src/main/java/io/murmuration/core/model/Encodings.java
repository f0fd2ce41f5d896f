package io.murmuration.core.model;

import org.jspecify.annotations.Nullable;

/**
 * The encodings of a command.
 *
 * @param exact preserves the value; may need a feature level
 * @param base needs no feature level and preserves contents and order, but perhaps not the class of a collection; null
 *     if there is no such encoding
 * @param whyNoBase why {@code base} is null, with the path of the field; else empty
 */
public record Encodings(Encoded exact, @Nullable Encoded base, String whyNoBase) {

    /**
     * A value whose exact encoding needs no feature level.
     *
     * @param exact the encoding
     * @return it in both roles
     */
    public static Encodings of(Encoded exact) {
        return new Encodings(exact, exact, "");
    }

    /** {@return whether the exact encoding needs a feature level} */
    public boolean needsFeatureLevel() {
        return !exact.equals(base);
    }
}
