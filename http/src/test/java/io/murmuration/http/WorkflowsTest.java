package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.http.Transfers.Balance;
import io.murmuration.http.Transfers.Credit;
import io.murmuration.http.Transfers.Status;
import io.murmuration.http.Transfers.StatusOf;
import io.murmuration.http.Transfers.Transfer;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.StateMachineTestKit;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An operation that knows how its workflow fails answers 200 only if that has succeeded. */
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

    @Test
    void theOutcomeOfAnUnfinishedWorkflowIsUnknown() throws IOException {
        String body = Wire.add("workflow", 1);
        String key = "Idempotency-Key: workflow";
        try (HttpServer server = TestNode.empty(TestNode.COUNTERS, "")
                .commandThenAwait(
                        Counters.Add.class,
                        Counters.ValueOf.class,
                        (add, sum) -> new Counters.ValueOf(add.name()),
                        value -> value > 1,
                        value -> Optional.empty())
                .bind()) {
            assertThat(Wire.post(server.port(), "/add?wait=0", body, key).summary())
                    .isEqualTo("504 outcome-unknown unknown");
            TestNode.add("workflow", 1);
            assertThat(Wire.post(server.port(), "/add", body, key).summary()).isEqualTo("200 \"2\"");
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
