package io.murmuration.compatibility.release;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.compatibility.release.SurveyedTenants.Deposit;
import io.murmuration.compatibility.release.SurveyedTenants.Deposited;
import io.murmuration.compatibility.release.SurveyedTenants.Erase;
import io.murmuration.compatibility.release.SurveyedTenants.Move;
import io.murmuration.compatibility.release.SurveyedTenants.Pay;
import io.murmuration.compatibility.release.SurveyedTenants.Show;
import io.murmuration.http.HttpApi;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The part of {@link JsonSurvey} that calls an API with declared paths and scopes, and reads a feed of all shards. */
record ScopedApiSurvey(JsonSurvey survey) {
    private static final String TEMPLATE = "/v1/tenants/{tenant}/accounts/{account}";
    private static final String ANN = "/v1/tenants/acme/accounts/ann";

    void run(MurmurationNode node, GroupClient tenants) throws Exception {
        URI api = HttpApi.of(node.system(), tenants)
                .command(Deposit.class)
                .command(Move.class)
                .command(Erase.class)
                .commandThenAwait(
                        Pay.class,
                        Show.class,
                        (pay, reply) -> new Show(pay.tenant(), pay.account()),
                        account -> account.deposits() > 0,
                        account -> Optional.of("The payment was refunded."))
                .query(Show.class)
                .feed("deposits", Deposited.class)
                .at(Deposit.class, "PUT " + TEMPLATE + "/notes/{note}")
                .at(Deposit.class, "POST " + TEMPLATE + "/deposits")
                .at(Erase.class, "DELETE " + TEMPLATE)
                .at(Move.class, "PATCH " + TEMPLATE)
                .at(Pay.class, "POST " + TEMPLATE + "/payments")
                .at(Show.class, "GET " + TEMPLATE)
                .at(Deposited.class, "GET /v1/deposits")
                .bearerTokens(ScopedApiSurvey::callerOf)
                .recordingCallers()
                .scoping((caller, tenant) -> caller.startsWith(tenant + "/"))
                .bind()
                .uri();
        call("OpenAPI of paths and scopes", 200, Requests.get(api, "/openapi.json"));
        commands(api);
        call("declared query", 200, Requests.get(api, ANN));
        call("other partition", 403, Requests.get(api, "/v1/tenants/globex/accounts/ann"));
        survey.request("http 503 no signing keys", 503, Requests.get(api, ANN).header("Authorization", "Bearer early"));
        readUntil("message", "http event of a declared query ", Requests.get(api, ANN));
        readScopedFeed(api, tenants);

        URI unscoped = HttpApi.of(node.system(), tenants)
                .feedWithState("deposits", Deposited.class)
                .bind()
                .uri();
        readUntil("state-end", "http feed event of all shards ", Requests.get(unscoped, "/deposits?after=state"));
    }

    private static Optional<String> callerOf(String token) {
        if (token.equals("early")) {
            throw new NotAppliedException.Overloaded("The signing keys have not arrived.", Duration.ofSeconds(1));
        }
        return Optional.of("acme/" + token);
    }

    private void commands(URI api) {
        String toGlobex = "{\"toTenant\":\"globex\"}";
        call(
                "workflow still running",
                504,
                Requests.post(api, ANN + "/payments?wait=1", toGlobex).header("Idempotency-Key", "running"));
        call("PUT", 200, send("PUT", api, ANN + "/notes/first", ""));
        call("PATCH", 200, send("PATCH", api, ANN, "{\"toTenant\":\"acme\"}"));
        call("DELETE", 200, send("DELETE", api, ANN + "?note=first", ""));
        call("refused call", 400, send("PATCH", api, ANN, toGlobex));
        call(
                "failed workflow",
                409,
                Requests.post(api, ANN + "/payments", toGlobex).header("Idempotency-Key", "failed"));
    }

    /** The stream reports its offset at once when it has skipped 256 KiB, and otherwise only after seconds. */
    private void readScopedFeed(URI api, GroupClient tenants) throws Exception {
        try (Stream<String> stream = events(Requests.get(api, "/v1/deposits?after=oldest"))) {
            Iterator<String> lines = stream.iterator();
            survey.addEventsUntil("message", "http scoped feed event ", lines);
            for (String account : List.of("a", "b", "c")) {
                FixtureNode.join(tenants.ask(new Deposit("globex", account, SurveyedTenants.BULKY)));
            }
            survey.addEventsUntil("offset", "http scoped feed event ", lines);
        }
    }

    private void readUntil(String lastEvent, String prefix, HttpRequest.Builder request) throws Exception {
        try (Stream<String> stream = events(request)) {
            survey.addEventsUntil(lastEvent, prefix, stream.iterator());
        }
    }

    private static Stream<String> events(HttpRequest.Builder request) throws Exception {
        request.header("Authorization", "Bearer ann").header("Accept", "text/event-stream");
        return Requests.CLIENT
                .send(request.build(), HttpResponse.BodyHandlers.ofLines())
                .body();
    }

    private void call(String name, int status, HttpRequest.Builder request) {
        survey.request("http " + status + " " + name, status, request.header("Authorization", "Bearer ann"));
    }

    private static HttpRequest.Builder send(String method, URI api, String target, String json) {
        return Requests.post(api, target, json).method(method, HttpRequest.BodyPublishers.ofString(json));
    }
}
