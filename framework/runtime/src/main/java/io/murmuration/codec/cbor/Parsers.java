package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.TSFBuilder;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;

/**
 * Creates every Jackson factory of the libraries, so that parsing depends only on the input and the release.
 *
 * <p>By default, the parsers of a factory share a table of field names, which include the keys of maps. It has a random
 * seed, and fails or becomes slow when too many names collide, as a few hundred similar keys can. These factories have
 * no such table. They also ignore Jackson's default limits, which are below what a group stores, and which any library
 * in the JVM can change.
 *
 * <p>Without the table, a JSON parser replaces malformed UTF-8. Decode bytes from outside before parsing them.
 */
public final class Parsers {
    /** A document encloses its values, which Pekko's default limits to Jackson's depth. */
    private static final int DEPTH_MAX = StreamReadConstraints.DEFAULT_MAX_DEPTH + 8;

    private static final StreamReadConstraints STORED = StreamReadConstraints.builder()
            .maxStringLength(Integer.MAX_VALUE)
            .maxNameLength(Integer.MAX_VALUE)
            .maxNumberLength(Integer.MAX_VALUE)
            .maxNestingDepth(DEPTH_MAX)
            .build();

    private Parsers() {}

    /**
     * A new factory for the CBOR that a node writes.
     *
     * <p>A negative big number is stored as its magnitude, where RFC 8949 (3.4.3) stores the magnitude minus one. The
     * bytes do not say which rule wrote them, so a parser with the other rule would silently read one less.
     *
     * @throws IllegalStateException if Jackson is too old
     */
    public static CBORFactory cbor() {
        JacksonVersion.requireSupported();
        return configure(CBORFactory.builder(), STORED)
                .disable(CBORGenerator.Feature.ENCODE_USING_STANDARD_NEGATIVE_BIGINT_ENCODING)
                .disable(CBORParser.Feature.DECODE_USING_STANDARD_NEGATIVE_BIGINT_ENCODING)
                .build();
    }

    /** A new factory for the JSON that a node or the tool has written, or that an operator imports. */
    public static JsonFactory json() {
        return json(STORED);
    }

    /** A new factory for JSON within limits, such as the body of a request. */
    public static JsonFactory json(StreamReadConstraints limits) {
        return new UnpairedSurrogates.Factory(configure(new JsonFactoryBuilder(), limits));
    }

    /** Turns off the table of a mapper that Pekko has created. That changes no value that it reads or writes. */
    @SuppressWarnings("deprecation") // an existing factory has no builder
    public static void stopSharingNames(ObjectMapper mapper) {
        mapper.getFactory().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES);
    }

    private static <B extends TSFBuilder<?, B>> B configure(B builder, StreamReadConstraints limits) {
        builder.disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES);
        builder.streamReadConstraints(limits);
        builder.streamWriteConstraints(
                StreamWriteConstraints.builder().maxNestingDepth(DEPTH_MAX).build());
        return builder;
    }
}
