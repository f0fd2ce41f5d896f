package io.murmuration.examples.bank.http;

import io.murmuration.examples.bank.ledger.Names;
import io.murmuration.machine.Keys;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The header that identifies a payment across retries. The response always carries one: the request's own, or a
 * generated one.
 *
 * @param value its stored form, which is ASCII
 * @param usable false if the request's key is invalid, and another was generated for the response
 */
record IdempotencyKey(String value, boolean usable) {
    private static final String NAME = "Idempotency-Key";

    static IdempotencyKey of(HttpRequest request) {
        List<String> given = BankRoutes.headers(request, "idempotency-key");
        if (given.isEmpty()) {
            return new IdempotencyKey(UUID.randomUUID().toString(), true);
        }
        Optional<String> id = given.size() == 1 ? stored(given.get(0)) : Optional.empty();
        return new IdempotencyKey(id.orElseGet(() -> UUID.randomUUID().toString()), id.isPresent());
    }

    /** The header as it was sent, which is what earlier releases look for, unless its quotes make it too long. */
    static Optional<String> stored(String header) {
        return Stream.concat(
                        Stream.of(header), header.startsWith("\"") ? Keys.spellings(header).stream() : Stream.empty())
                .filter(Names.PAYMENT::isValid)
                .findFirst()
                .map(Names::stored);
    }

    String paymentId() {
        if (!usable) {
            throw new Problem.Thrown(Problem.malformed(
                    NAME, "The header Idempotency-Key must appear once, with " + Names.PAYMENT.rule() + "."));
        }
        return value;
    }

    HttpHeader header() {
        return RawHeader.create(NAME, value);
    }
}
