package io.murmuration.codec.cbor;

import com.fasterxml.jackson.databind.SerializerProvider;

/** Selects how values are written. Serializers read it from their provider's attributes. */
public enum WriteMode {
    /** Jackson's defaults, without tags. */
    BASE,
    /** With {@link CborTags}. */
    TAGGED,
    /** As {@link #TAGGED}, and also writes unpaired surrogates and null keys, at the cost of looking for them. */
    ESCAPED,
    /** As {@link #ESCAPED}, but without the classes of collections, which may differ between replicas. */
    CANONICAL;

    static WriteMode of(SerializerProvider provider) {
        return provider.getAttribute(WriteMode.class) instanceof WriteMode mode ? mode : BASE;
    }

    public boolean escapes() {
        return this == ESCAPED || isCanonical();
    }

    public boolean isCanonical() {
        return this == CANONICAL;
    }
}
