package io.murmuration.examples.bank.http;

import io.murmuration.Explanation;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Executes the requests that {@link BankRoutes} has validated, on one group or on a sharded service. */
interface Backend {
    CompletionStage<HttpResponse> open(String account, Duration timeout);

    CompletionStage<HttpResponse> deposit(String account, long cents, String paymentId, Duration timeout);

    CompletionStage<HttpResponse> withdraw(String account, long cents, String paymentId, Duration timeout);

    CompletionStage<HttpResponse> transfer(String from, String to, long cents, String paymentId, Duration timeout);

    CompletionStage<HttpResponse> balance(String account, RequestOptions options);

    CompletionStage<HttpResponse> accounts(String after, int limit, RequestOptions options);

    CompletionStage<HttpResponse> total(RequestOptions options);

    CompletionStage<Explanation> explain();

    /** The GET routes that only this backend has, by their path without the first slash. */
    default Map<String, Function<RequestOptions, CompletionStage<HttpResponse>>> moreReads() {
        return Map.of();
    }
}
