package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Waits.eventually;
import static io.murmuration.compatibility.life.Waits.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.compatibility.life.CardModel.Gift;
import io.murmuration.compatibility.life.CardModel.Receipt;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** Uses the gift cards over HTTP, as callers that are confined to their tenants. A life without partitions has none. */
final class Tenants {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Life life;
    private int gifts;

    Tenants(Life life) {
        this.life = life;
    }

    private List<String> all() {
        return life.release.partitioned ? List.of("t", "t0", "t1", "u") : List.of();
    }

    /** Each tenant makes a gift, and tries one that must change nothing. */
    void write(Node node) {
        for (String tenant : all()) {
            List<String> cards = Plan.shuffled(CardModel.cardsOf(tenant), life.random);
            confirm(
                    node,
                    life.model.cards.give(gift(tenant, cards.get(0), cards.subList(1, 2 + life.random.nextInt(2)))));
            switch (all().indexOf(tenant)) {
                case 0 ->
                    fails(node, gift(tenant, cards.get(0), List.of(cards.get(1), tenant + "/blocked")), "blocked");
                case 1 -> fails(node, gift(tenant, cards.get(0), List.of(cards.get(1), "t/a")), "another partition");
                case 2 -> fails(node, gift(tenant, cards.get(0), List.of(cards.get(1), cards.get(0))), "still running");
                default -> forbidden(node, give(node, gift(tenant, "t/a", List.of("t/b"))));
            }
        }
    }

    /** Repeats the newest gift of each tenant, whose idempotency key must have moved with its partition. */
    void retry() {
        List<Receipt> receipts = life.model.cards.receipts;
        receipts.stream()
                .skip(Math.max(0, receipts.size() - all().size()))
                .forEach(receipt -> confirm(life.anyNode(), receipt));
    }

    void checkBalances(Node node) {
        all().forEach(tenant -> read(node, "balances", tenant, life.model.cards.balances(tenant)));
    }

    /** Reads an index, which may be refused until it is built. */
    void checkGifts(Node node) {
        all().forEach(tenant -> read(node, "gifts", tenant, life.model.cards.gifts(tenant)));
    }

    private static void read(Node node, String query, String tenant, List<?> expected) {
        HttpRequest.Builder request = HttpRequest.newBuilder(node.api().resolve("/" + query + "?tenant=" + tenant));
        answers(node, send(request, tenant + ".reader"), "\"" + expected + "\"");
        forbidden(node, send(request, tenant + "0.reader"));
    }

    private Gift gift(String tenant, String card, List<String> to) {
        int number = ++gifts;
        return new Gift("gift" + number, tenant + ".clerk" + number, card, to, life.random.nextInt(10, 100));
    }

    private static void confirm(Node node, Receipt receipt) {
        answers(node, give(node, receipt.gift()), String.valueOf(receipt.reply()));
    }

    private static void answers(Node node, HttpResponse<String> response, String expected) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        WrongAnswer.unlessEqual(node, response.request(), response.body().strip(), expected);
    }

    private static void forbidden(Node node, HttpResponse<String> response) {
        WrongAnswer.unlessEqual(node, response.request(), response.statusCode(), 403);
    }

    private static void fails(Node node, Gift gift, String cause) {
        HttpResponse<String> response = give(node, gift);
        assertThat(response.body()).contains(cause);
        assertThat(response.statusCode()).isBetween(400, 499);
    }

    private static HttpResponse<String> give(Node node, Gift gift) {
        String body = JSON.valueToTree(Map.of("card", gift.card(), "to", gift.to(), "cents", gift.cents()))
                .toString();
        return send(
                HttpRequest.newBuilder(node.api().resolve("/give"))
                        .header("Content-Type", "application/json")
                        .header("Idempotency-Key", gift.key())
                        .POST(HttpRequest.BodyPublishers.ofString(body)),
                gift.caller());
    }

    /** Repeats a request that has timed out, as any client may. */
    private static HttpResponse<String> send(HttpRequest.Builder request, String caller) {
        HttpRequest signed =
                request.setHeader("Authorization", "Bearer " + caller).build();
        AtomicReference<HttpResponse<String>> last = new AtomicReference<>();
        eventually(() -> {
            last.set(join(CLIENT.sendAsync(signed, HttpResponse.BodyHandlers.ofString())));
            assertThat(last.get().statusCode()).as(last.get().body()).isNotIn(503, 504);
        });
        return last.get();
    }
}
