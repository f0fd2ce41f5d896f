package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.http.Wallets.Balance;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A request that has waited passes all checks again, with and without a scope. */
final class AccessAfterWaitTest {
    private static final Replica<?> GROUP = TestNode.NODE.start(Group.of("waited-wallets", Wallets.machine()));
    private static final String[] HEADERS = {"Authorization: Bearer ann", "Idempotency-Key: 1"};

    private final Semaphore waiting = new Semaphore(0);
    private volatile boolean valid = true;
    private volatile Predicate<Object> role = request -> true;

    private HttpServer bind(String name, boolean scoped) {
        GROUP.ready().toCompletableFuture().join();
        HttpApi api = TestNode.empty(GROUP, "")
                .commandWhen(Wallets.DepositWhen.class, when -> new Balance(when.watched()), this::isFunded)
                .commandThenAwait(
                        Wallets.DepositThen.class,
                        Balance.class,
                        (then, reply) -> new Balance(then.watched()),
                        this::isFunded)
                .queryUntil(Wallets.Funded.class, this::isFunded)
                .bearerTokens(token -> valid ? Optional.of(name) : Optional.empty())
                .authorizing((caller, request) -> role.test(request));
        return (scoped ? api.scoping(String::equals) : api).bind();
    }

    private boolean isFunded(int balance) {
        waiting.release();
        return balance > 0;
    }

    private static String body(String tenant) {
        return "{\"wallet\":\"" + tenant + "/a\",\"watched\":\"" + tenant + "/b\"}";
    }

    @ParameterizedTest
    @CsvSource({"funded, not-applied, 0", "deposit-when, not-applied, 0", "deposit-then, applied, 1"})
    void aWithdrawnRoleOrTokenEndsAWait(String path, String outcome, int balance) throws Exception {
        for (String change : new String[] {"role", "scoped-role", "token"}) {
            String tenant = path + change;
            valid = true;
            role = request -> true;
            waiting.drainPermits();
            try (HttpServer server = bind(tenant, change.startsWith("scoped"));
                    Wire wire = new Wire(server.port())) {
                wire.send(
                        "POST",
                        "/" + path,
                        path.equals("funded") ? "{\"wallet\":\"" + tenant + "/b\"}" : body(tenant),
                        HEADERS);
                waiting.acquire();
                valid = !change.equals("token");
                role = request -> !valid;
                GROUP.ask(new Wallets.Deposit(tenant + "/b", Optional.empty()))
                        .toCompletableFuture()
                        .join();

                assertThat(wire.receive().summary())
                        .isEqualTo((valid ? "403 forbidden " : "401 unauthenticated ") + outcome);
                assertThat(GROUP.query(new Balance(tenant + "/a"))
                                .toCompletableFuture()
                                .join())
                        .isEqualTo(balance);
            }
        }
    }

    @Test
    void aDerivedQueryIsAuthorizedIfTheCallerGetsItsAnswer() throws IOException {
        role = request -> !(request instanceof Balance);
        try (HttpServer server = bind("derived", false)) {
            assertThat(Wire.post(server.port(), "/deposit-then?wait=0", body("derived"), HEADERS)
                            .summary())
                    .isEqualTo("403 forbidden applied");
            assertThat(Wire.post(server.port(), "/deposit-when?wait=0", body("derived"), HEADERS[0])
                            .summary())
                    .isEqualTo("200 2");
        }
    }
}
