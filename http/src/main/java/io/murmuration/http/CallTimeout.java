package io.murmuration.http;

import io.murmuration.GroupClient;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.internal.ClientDetails;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * The timeout of each command and query of a request. The group admits a call only if it can answer within that time.
 *
 * @param stated whether the caller has shortened it; otherwise the client applies its own
 */
record CallTimeout(Duration value, boolean stated) {
    static final String HEADER = "Request-Timeout";
    static final Pattern SECONDS = Pattern.compile("[0-9]{1,9}(\\.[0-9]{1,20})?");

    private static final Duration MIN = Duration.ofMillis(1);

    /** Throws a {@link Refusal} if the header is invalid. */
    static CallTimeout of(HttpRequest request, Definition api) {
        Duration own = api.client() instanceof ClientDetails details ? details.askTimeout() : null;
        Duration max = own == null ? api.settings().askTimeout() : own;
        String text = Headers.single(request, HEADER);
        if (text == null) {
            return new CallTimeout(max, false);
        }
        Duration asked = SECONDS.matcher(text).matches()
                ? Duration.ofMillis(new BigDecimal(text).movePointRight(3).longValue())
                : Duration.ZERO;
        if (asked.compareTo(MIN) < 0) {
            throw new Refusal(
                    Problem.Code.INVALID,
                    "The header " + HEADER + " must be a number of seconds from 0.001, without a unit, such as 2 or"
                            + " 0.25.");
        }
        return asked.compareTo(max) < 0 ? new CallTimeout(asked, true) : new CallTimeout(max, false);
    }

    <R> CompletionStage<R> ask(GroupClient client, @Nullable String key, Command<R> command) {
        if (stated) {
            return key == null ? client.ask(command, value) : client.ask(key, command, value);
        }
        return key == null ? client.ask(command) : client.ask(key, command);
    }

    <A> CompletionStage<A> query(GroupClient client, Query<A> query) {
        return stated ? client.query(query, value) : client.query(query);
    }
}
