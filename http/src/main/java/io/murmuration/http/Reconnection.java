package io.murmuration.http;

import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/**
 * Keeps a browser's EventSource alive through faults of the service. It gives up for good after any status but 200, and
 * reconnects after a stream that ends (HTML standard, 9.2).
 */
final class Reconnection {
    private static final Pattern EVENTS = Pattern.compile("text/event-stream(?![^,]*; *q=0(\\.0*)? *(,|$))");
    private static final Pattern ID = Pattern.compile("[!-~]+");

    /** A browser keeps the delay for all later reconnections. */
    private static final long DELAY_SECONDS_MAX = 5;

    private Reconnection() {}

    /** A generated client lists problems too, and expects their statuses. */
    static boolean isExpectedBy(HttpRequest request) {
        return acceptsEventsButNot("application/problem+json", request);
    }

    static boolean acceptsEventsButNot(String mediaType, HttpRequest request) {
        StringBuilder accepted = new StringBuilder();
        for (HttpHeader header : request.getHeaders()) {
            if (header.is("accept")) {
                accepted.append(header.value().toLowerCase(Locale.ROOT)).append(',');
            }
        }
        return EVENTS.matcher(accepted).find() && accepted.indexOf(mediaType) < 0;
    }

    /** Replaces a server error by a stream with only that problem. The delay varies, to spread the callers' return. */
    static HttpResponse insteadOfError(HttpRequest request, HttpResponse response) {
        if (response.status().intValue() < 500 || !(response.entity() instanceof HttpEntity.Strict problem)) {
            return response;
        }
        long seconds = response.getHeader(Problem.RETRY_AFTER)
                .map(header -> Math.min(DELAY_SECONDS_MAX, Long.parseLong(header.value())))
                .orElse(DELAY_SECONDS_MAX);
        long millis = seconds * 1000 + ThreadLocalRandom.current().nextInt(1000);
        return EventStream.UNBUFFERED.withEntity(
                EventStream.CONTENT_TYPE,
                ByteString.fromString("retry: " + millis + "\n" + lastId(request))
                        .concat(EventStream.problemEvent(problem.getData().utf8String())));
    }

    /** Repeats the caller's id. By the standard, a stream's first blank line otherwise makes a browser forget it. */
    static String lastId(HttpRequest request) {
        return request.getHeader(EventStream.LAST_ID)
                .map(HttpHeader::value)
                .filter(ID.asMatchPredicate())
                .map(id -> "id: " + id + "\n")
                .orElse("");
    }
}
