package io.murmuration.examples.bank.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.murmuration.sharding.Placement;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Fetches and describes the placement of a sharded bank. */
public final class Placements {
    /** What it means that the placement cannot be read. */
    public static final String UNAVAILABLE = "The placement group does not answer, so no replica moves. Shards that"
            + " have a quorum keep serving. Start or reconnect the missing nodes.";

    private static final ObjectMapper MAPPER = new ObjectMapper()
            .registerModule(new JavaTimeModule())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private Placements() {}

    /**
     * Fetches the placement.
     *
     * @param client the client
     * @param timeout how long to retry
     * @return the placement, or empty if its group does not answer
     * @throws InterruptedException if the thread is interrupted
     */
    public static Optional<Placement> read(BankClient client, Duration timeout) throws InterruptedException {
        return client.send(Call.get("/placement"), timeout) instanceof Reply.Answered answered && answered.carriedOut()
                ? Optional.of(MAPPER.convertValue(answered.body(), Placement.class))
                : Optional.empty();
    }

    /** {@return a sentence on whether the placement is balanced} */
    public static String describe(Placement placement) {
        return placement.balanced()
                ? "The placement is balanced."
                : "The placement is not balanced. " + placement.why();
    }

    /** {@return a move in a few words, such as "bank-3-of-12: replica from n1 to n4"} */
    public static String describe(Placement.Move move) {
        return move.group() + ": " + move.kind().name().toLowerCase(Locale.ROOT)
                + (move.from() == null ? "" : " from " + move.from())
                + (move.to() == null ? "" : " to " + move.to());
    }
}
