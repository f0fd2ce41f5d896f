package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import io.murmuration.codec.cbor.Difference;
import io.murmuration.core.model.Codec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Encodes a class that fits several declared types, as a list does if replies are {@code List<Book>} and
 * {@code List<Reader>}. Bytes that leave the node use the type that their request declares, because an empty list fits
 * both and the receiver may know only one. Otherwise the first type that preserves the value is used.
 */
record OverlappingEncoder(List<CborEncoder> candidates) implements ValueEncoder {
    @Override
    public ValueEncoder declaredAs(Supplier<JavaType> declared) {
        // By name, because Jackson compares a type by identity where it refers to itself.
        String type = declared.get().toCanonical();
        for (CborEncoder candidate : candidates) {
            if (candidate.form().type().toCanonical().equals(type)) {
                return candidate;
            }
        }
        return this;
    }

    @Override
    public Checked encode(Object value, boolean tagged) {
        List<String> problems = new ArrayList<>();
        for (CborEncoder candidate : candidates) {
            String problem;
            try {
                Checked checked = candidate.encode(value, tagged);
                Difference difference = checked.difference();
                if (difference == null || !Difference.isFinal(difference)) {
                    return checked;
                }
                problem = difference.toString(value);
            } catch (Codec.CodecException e) {
                problem = e.getMessage();
            }
            problems.add("as " + candidate.form().manifest() + ": " + problem);
        }
        throw new Codec.CodecException("No declared type preserves the value; " + String.join("; ", problems), null);
    }

    @Override
    public CheckedState encodeState(Object state, long bytesMax) {
        throw new Codec.CodecException(
                "The state is both a " + candidates.get(0).form().manifest() + " and a "
                        + candidates.get(1).form().manifest() + ". Wrap it in a record.",
                null);
    }
}
