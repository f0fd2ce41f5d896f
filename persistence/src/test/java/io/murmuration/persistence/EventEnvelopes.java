package io.murmuration.persistence;

import java.nio.ByteBuffer;

/** Lets the tests of other packages call {@link ReprCodec}. */
public final class EventEnvelopes {
    private EventEnvelopes() {}

    public static String manifest(ByteBuffer event) {
        return ReprCodec.parts("a", 1, event).payload().manifest();
    }
}
