package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.http.Counters.Add;
import io.murmuration.http.Counters.ValueOf;
import io.murmuration.http.Transfers.Balance;
import io.murmuration.http.Transfers.Credit;
import io.murmuration.http.Transfers.Status;
import io.murmuration.http.Transfers.StatusOf;
import io.murmuration.http.Transfers.Transfer;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.StateMachineTestKit;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operation that awaits its workflow answers 200 only if that has ended, and is not known to have failed. */
final class WorkflowsTest {
    @Test
    void aRefundedTransferIsRejectedOnEveryAttempt() throws IOException {
        ShardedService bank = TestNode.NODE.start(Transfers.service());
        bank.ready().toCompletableFuture().join();
        HttpApi api = TestNode.empty(bank, "");
        // sample api begins
        api.commandThenAwait(
                Transfer.class,
                StatusOf.class,
                (transfer, id) -> new StatusOf(transfer.account(), id),
                Status::hasEnded,
                status -> status == Status.REFUNDED ? Optional.of("The account is closed.") : Optional.empty());
        // sample api ends
        try (HttpServer server =
                api.at(Transfer.class, "POST /v1/accounts/{account}/transfers").bind()) {
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(transfer(server, "bob").summary()).isEqualTo("200 \"COMPLETED\"");
                Wire.Reply refunded = transfer(server, "closed-bob");
                assertThat(refunded.summary()).isEqualTo("409 rejected rejected");
                assertThat(refunded.json().get("detail").asText()).isEqualTo("The account is closed.");
                assertThat(bank.query(new Balance("ann")).toCompletableFuture().join())
                        .isEqualTo(70);
            }
        }
    }

    private static Wire.Reply transfer(HttpServer server, String to) throws IOException {
        String body = "{\"to\":\"" + to + "\",\"amount\":30}";
        return Wire.post(server.port(), "/v1/accounts/ann/transfers", body, "Idempotency-Key: " + to);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOutcomeOfAnUnfinishedWorkflowIsUnknown(boolean reportsFailures) throws IOException {
        String name = "workflow-" + reportsFailures;
        String body = Wire.add(name, 1);
        String key = "Idempotency-Key: " + name;
        BiFunction<Add, Long, ValueOf> query = (add, sum) -> new ValueOf(add.name());
        HttpApi api = TestNode.empty(TestNode.COUNTERS, "");
        if (reportsFailures) {
            api.commandThenAwait(Add.class, ValueOf.class, query, value -> value > 1, value -> Optional.empty());
        } else {
            api.commandThenAwait(Add.class, ValueOf.class, query, value -> value > 1);
        }
        try (HttpServer server = api.bind()) {
            for (String path : new String[] {"/add?wait=0", "/add?wait=1"}) {
                assertThat(Wire.post(server.port(), path, body, key).summary())
                        .isEqualTo("504 outcome-unknown unknown");
            }
            TestNode.add(name, 1);
            for (String path : new String[] {"/add?wait=0", "/add"}) {
                assertThat(Wire.post(server.port(), path, body, key).summary()).isEqualTo("200 \"2\"");
            }
            assertThat(Wire.get(server.port(), "/openapi.json").body()).doesNotContain("also if the wait");
        }
    }

    @Test
    void theKitDeliversTheRefund() {
        var sent = StateMachineTestKit.of(Transfers.service()).given(new Transfer("ann", "closed-bob", 30));
        Credit credit = (Credit) sent.pending().get(0);
        assertThat(sent.answer(new Balance("ann"))).isEqualTo(70);

        var settled = sent.deliverAll();
        assertThat(settled.answer(new StatusOf("ann", credit.id()))).isEqualTo(Status.REFUNDED);
        assertThat(settled.answer(new Balance("ann"))).isEqualTo(100);
    }
}
