package io.murmuration.core.wait;

import io.murmuration.core.model.Encoded;
import org.jspecify.annotations.Nullable;

/** The result of a query in some state. */
public sealed interface Answer {
    /** Equal for equal answers, on every node. */
    String version();

    /** The approximate size in bytes. */
    int size();

    /**
     * The query's reply.
     *
     * @param shared the reply if it is immutable; otherwise null, and each waiter decodes its own
     */
    record Value(String version, Encoded encoded, @Nullable Object shared) implements Answer {
        @Override
        public int size() {
            return encoded.size();
        }
    }

    /** The query threw, or its reply cannot be encoded or decoded. */
    record Failed(String why) implements Answer {
        @Override
        public String version() {
            return "failed";
        }

        @Override
        public int size() {
            return why.length();
        }
    }
}
