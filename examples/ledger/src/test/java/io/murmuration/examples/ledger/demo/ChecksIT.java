package io.murmuration.examples.ledger.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.examples.ledger.Account.Statement;
import io.murmuration.examples.ledger.HalfTransfer;
import io.murmuration.examples.ledger.Ledger;
import io.murmuration.examples.ledger.LedgerApi;
import io.murmuration.examples.ledger.Tenant.Open;
import io.murmuration.examples.ledger.Tenant.Total;
import io.murmuration.examples.ledger.Tenant.TrialBalance;
import io.murmuration.examples.ledger.auth.Issuer;
import io.murmuration.examples.ledger.auth.Tokens;
import io.murmuration.examples.support.Calls;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the API on one node, and shows that each check of the demo passes there, and fails for its own reason. */
@Tag("slow")
final class ChecksIT {
    private static Issuer issuer;
    private static MurmurationNode node;
    private static GroupClient ledger;
    private static Tokens tokens;
    private static URI api;

    private final Model model = new Model();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        issuer = new Issuer(0);
        List<String> options = new ArrayList<>(issuer.nodeOptions());
        options.addAll(List.of("--node", "n1", "--data-dir", directory.toString(), "-Dmurmuration.http.port=0"));
        options.addAll(
                List.of("--addresses", "n1=127.0.0.1:" + FreePorts.take(1).get(0)));
        node = MurmurationNode.start(NodeConfig.load(options.toArray(String[]::new)));
        ledger = node.start(Ledger.service(1));
        tokens = Tokens.start(node);
        api = LedgerApi.of(node, ledger, tokens).bind().uri();
    }

    @AfterAll
    static void stop() {
        node.close();
        issuer.close();
    }

    private static Caller caller(URI server, String tenant) {
        return Caller.of(List.of(server), issuer, tenant, "kim");
    }

    private static JsonNode document(URI server) {
        return caller(server, "any").send("GET", "/openapi.json", null).json();
    }

    private static String isolation(URI server, String victim, JsonNode document) {
        return new Isolation(victim, tenant -> caller(server, tenant)).check(document, List.of(caller(server, "any")));
    }

    @Test
    void theAuditFindsALostTransferAWrongCallerAndAnExtraTransfer() {
        List<Caller> users = List.of(caller(api, "acme"), caller(api, "globex"));
        Load load = new Load(users, model);
        users.forEach(load::openAccounts);
        load.start(1, () -> load.begun() < 100).join();
        Audit.check(model, users);

        model.moved("globex", "lost", 1, "ann", "bob", "globex/kim");
        assertThatThrownBy(() -> Audit.check(model, users)).hasMessageContainingAll("They lack", "id=lost");
        String id = Load.credit(users.get(0), "ann", 1, "");
        assertThatThrownBy(() -> Audit.check(model, users)).hasMessageContainingAll("They also have", id);
        model.moved("acme", id, 1, Load.BANK, "ann", "acme/lee");
        assertThatThrownBy(() -> Audit.check(model, users)).hasMessageContainingAll("caller=acme/kim", id);
    }

    @Test
    void oneTrialBalanceBetweenTwoLegsFailsTheCheck() {
        Caller auditor = caller(api, "initech");
        new Load(List.of(), model).openAccounts(auditor);
        TrialBalances balances = new TrialBalances(model);
        assertThatThrownBy(balances::check).hasMessage("No trial balance was read.");
        balances.read(auditor);
        balances.check();

        Calls.ask(ledger, HalfTransfer.of("initech", "ann", -1));
        balances.read(auditor);
        Calls.ask(ledger, HalfTransfer.of("initech", "bob", 1));
        balances.read(auditor);
        assertThatThrownBy(balances::check).hasMessageContaining("\"sum\":\"-1\"");
    }

    @Test
    void theTrialBalanceSumsAllAccountsOfTheLargestTenant() {
        String tenant = "t".repeat(40);
        AtomicInteger opened = new AtomicInteger();
        Caller owner = caller(api, tenant);
        Threads.forEach(Collections.nCopies(50, owner), any -> {
                    for (int each = 0; each < 100; each++) {
                        Calls.ask(
                                ledger,
                                new Open(tenant, "a".repeat(36) + opened.getAndIncrement(), 1_000_000_000_000L));
                    }
                })
                .join();
        assertThat(owner.post("/accounts", Map.of("account", "more", "overdraft", 0))
                        .body())
                .contains("may open 5000");
        Calls.ask(ledger, HalfTransfer.of(tenant, "a".repeat(36) + 999, 7)); // the last key
        assertThat(Calls.query(ledger, new TrialBalance(tenant))).isEqualTo(new Total(5_002, 7));
    }

    @Test
    void everyOperationFailsTheIsolationCheckWithoutTheScope() {
        isolation(api, "scoped", document(api));

        URI unscoped = DemoNode.unscoped(node, ledger, tokens).bind().uri();
        var failure = assertThatThrownBy(() -> isolation(unscoped, "unscoped", document(unscoped)));
        Operation.allOf(document(api)).forEach(operation -> failure.hasMessageContaining(operation + ": unscoped-"));
    }

    @Test
    void anUnknownOperationAndOneThatRefusesItsOwnerFailTheIsolationCheck() {
        URI strict = LedgerApi.of(node, ledger, tokens)
                .authorizing((caller, request) -> !(request instanceof Statement))
                .bind()
                .uri();
        JsonNode document = document(strict);
        ((ObjectNode) document.path("paths"))
                .putObject("/v1/export")
                .putObject("get")
                .put("summary", "Export");
        assertThatThrownBy(() -> isolation(strict, "strict", document))
                .hasMessageContainingAll(
                        "GET /v1/export: This operation is unknown", "/statement: The owner's own request");
    }

    @Test
    void internalCommandsAndInvalidValuesAreRefused() {
        assertThat(Operation.allOf(document(api)))
                .extracting(Operation::type)
                .contains("Transfer")
                .doesNotContain("Create", "Post", "Receive");
        var response = caller(api, "any").post("/accounts/_clearing/holds", Map.of("amount", 1, "ttl", "PT1H"));
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains("A name must have");
    }
}
