package io.murmuration.examples.bank.client;

import com.fasterxml.jackson.databind.JsonNode;

/** The outcome of a call. */
public sealed interface Reply {
    /**
     * A definite response, which a retry would not change.
     *
     * @param status the HTTP status
     * @param body the JSON
     */
    record Answered(int status, JsonNode body) implements Reply {
        /**
         * Whether the request succeeded.
         *
         * @return true for 200 to 202, except for a sharded bank's transfer that was refused or refunded
         */
        public boolean carriedOut() {
            return status >= 200 && status <= 202 && !body.hasNonNull("reason");
        }

        /**
         * The state of a sharded bank's transfer.
         *
         * @return pending, completed, refunded or refused; empty for any other response
         */
        public String state() {
            return body.path("state").asText("");
        }

        /**
         * The problem's code, or the reason of a refund.
         *
         * @return the code, or the status if there is none
         */
        public String code() {
            return body.path("code").asText(body.path("reason").asText(Integer.toString(status)));
        }

        /**
         * The log index at which the request was decided.
         *
         * @return the index, or 0 if there is none
         */
        public long index() {
            return body.path("index").asLong(0);
        }
    }

    /**
     * No attempt had any effect.
     *
     * @param why the last error
     */
    record NotApplied(String why) implements Reply {}

    /**
     * The request may have taken effect.
     *
     * @param why the last error
     */
    record Unknown(String why) implements Reply {}
}
