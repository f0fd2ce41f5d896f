package io.murmuration.core.model;

import org.jspecify.annotations.Nullable;

/**
 * The alternative encodings of a command. The group's feature level determines which one is logged.
 *
 * @param exact the encoding that preserves the value exactly; it may need a feature level
 * @param base an encoding that needs no feature level and preserves contents and order, but possibly not the class of a
 *     collection; null if there is none
 * @param whyNoBase the reason why {@code base} is null, with the path of the field; otherwise empty
 */
public record Encodings(Encoded exact, @Nullable Encoded base, String whyNoBase) {

    /**
     * Creates the encodings of a value whose exact encoding needs no feature level.
     *
     * @param exact the encoding
     * @return encodings that use it as both the exact and the base encoding
     */
    public static Encodings of(Encoded exact) {
        return new Encodings(exact, exact, "");
    }

    /** {@return whether the exact encoding needs a feature level} */
    public boolean needsFeatureLevel() {
        return !exact.equals(base);
    }
}
