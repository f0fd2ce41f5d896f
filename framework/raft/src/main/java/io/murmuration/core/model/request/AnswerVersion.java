package io.murmuration.core.model.request;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.hash.Digest;
import java.util.HexFormat;

/** Computes the version of a query's answer, which is equal on all nodes that encode the answer alike. */
public final class AnswerVersion {
    private static final int BYTES = 16;

    private AnswerVersion() {}

    public static String of(Object answer, Encoded encoded, Codec codec) {
        byte[] hash = new Digest()
                .text(encoded.manifest())
                .bytes(codec.canonical(answer, encoded))
                .finish();
        return HexFormat.of().formatHex(hash, 0, BYTES);
    }
}
