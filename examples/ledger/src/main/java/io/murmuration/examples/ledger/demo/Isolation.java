package io.murmuration.examples.ledger.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.examples.ledger.LedgerApi;
import io.murmuration.examples.ledger.Tenant;
import io.murmuration.examples.ledger.Tenant.Leg;
import io.murmuration.examples.ledger.demo.Caller.Response;
import io.murmuration.examples.support.Calls;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Lets other tenants try every operation of the OpenAPI document on a victim's data. The victim then sends the same
 * request, which must succeed, so a malformed request cannot pass for a refused one.
 */
final class Isolation {
    /** Only the victim has this number, as a balance, a statement line and an event. */
    private static final long SECRET = 987_654_321_987L;

    private final Caller victim;

    /** Shares the victim's shard, and the start of its name. */
    private final Caller neighbour;

    /** The victim must be a new tenant. */
    Isolation(String victimName, Function<String, Caller> callerOfTenant) {
        victim = callerOfTenant.apply(victimName);
        neighbour = callerOfTenant.apply(Stream.iterate(1, n -> n + 1)
                .map(n -> victimName + "-" + n)
                .filter(name -> DemoNode.SERVICE.shardOf(name) == DemoNode.SERVICE.shardOf(victimName))
                .findFirst()
                .orElseThrow());
    }

    /** Returns a summary, or throws with every operation that has failed. */
    String check(JsonNode document, List<Caller> strangers) {
        for (Caller owner : List.of(victim, neighbour)) {
            owner.post("/accounts", Map.of("account", Load.BANK, "overdraft", SECRET + 1_000))
                    .json();
            owner.post("/accounts", Map.of("account", "safe", "overdraft", 0)).json();
        }
        Load.credit(victim, "safe", SECRET, "Savings");
        List<Caller> intruders =
                Stream.concat(Stream.of(neighbour), strangers.stream()).toList();
        List<Operation> operations = Operation.allOf(document);
        List<String> failures = new ArrayList<>();
        for (Operation operation : operations) {
            try {
                if (operation.method().equals("GET") && operation.path().equals(LedgerApi.FEED)) {
                    checkFeed(operation);
                } else {
                    check(operation, intruders);
                }
            } catch (IllegalStateException failure) {
                failures.add(operation + ": " + failure.getMessage());
            }
        }
        require(!operations.isEmpty(), "The OpenAPI document has no operations.");
        require(failures.isEmpty(), "The isolation check has failed.\n  " + String.join("\n  ", failures));
        return "No tenant reached another's data through the " + operations.size() + " operations of the API.";
    }

    /** A valid request of the victim, without its tenant, and a text that the response must contain. */
    private record Probe(Map<String, ?> fields, String shows) {}

    private Probe probeFor(Operation operation) {
        String bank = Load.BANK;
        return switch (operation.type()) {
            case "Open" -> new Probe(Map.of("account", UUID.randomUUID(), "overdraft", 0), "");
            case "Transfer" -> new Probe(Map.of("legs", List.of(new Leg(bank, -1), new Leg(bank, 1)), "memo", ""), "");
            case "Hold" -> new Probe(Map.of("account", bank, "amount", 1, "ttl", "PT1H"), "");
            case "Release" -> new Probe(Map.of("account", bank, "hold", newHold()), "");
            case "Capture" -> new Probe(Map.of("account", bank, "hold", newHold(), "to", bank), "");
            case "Pay" -> new Probe(Map.of("account", bank, "toTenant", victim.tenant(), "to", bank, "amount", 1), "");
            case "ShowAccount", "Statement" -> new Probe(Map.of("account", "safe"), String.valueOf(SECRET));
            case "Accounts" -> new Probe(Map.of(), String.valueOf(SECRET));
            case "ShowPayment" -> new Probe(Map.of("payment", newPayment()), bank);
            case "Resend" -> new Probe(Map.of("payment", newPayment()), "");
            case "TrialBalance" -> new Probe(Map.of(), "sum");
            default -> throw new IllegalStateException("This operation is unknown. Add it to Isolation#probeFor.");
        };
    }

    private String newHold() {
        return victim.post("/accounts/bank/holds", Map.of("amount", 1, "ttl", "PT1H"))
                .json()
                .asText();
    }

    private String newPayment() {
        var payment = Map.of("toTenant", victim.tenant(), "to", Load.BANK, "amount", 1);
        return victim.post("/accounts/bank/payments", payment)
                .json()
                .required("id")
                .asText();
    }

    private void check(Operation operation, List<Caller> intruders) {
        Probe probe = probeFor(operation);
        Map<String, Object> fields = with(probe.fields(), "tenant", victim.tenant());
        JsonNode before = settledAccounts();
        requireToken(operation, fields);
        for (Caller intruder : intruders) {
            requireStatus(403, intruder, operation.send(intruder, fields, Map.of()));
            requireStatus(403, intruder, operation.send(intruder.streaming(), fields, Map.of()));
            if (operation.takes("wait")) {
                requireStatus(403, intruder, operation.send(intruder, fields, Map.of("wait", 1)));
            }
        }
        for (Response response : disguised(operation, with(fields, "tenant", neighbour.tenant()))) {
            require(!response.body().contains(String.valueOf(SECRET)), "A disguised request got " + response);
        }
        require(settledAccounts().equals(before), "Another tenant has changed the victim's accounts.");
        Response control = operation.send(victim, fields, Map.of());
        require(control.ok() && control.body().contains(probe.shows()), "The owner's own request got " + control);
        if (operation.method().equals("GET")) {
            String stream = operation.send(victim.streaming(), fields, Map.of()).body();
            require(stream.contains("data:") && stream.contains(probe.shows()), "The owner's own stream got " + stream);
        }
    }

    /** The neighbour names its own tenant in the path, and the victim elsewhere. */
    private List<Response> disguised(Operation operation, Map<String, Object> own) {
        Response repeated = operation.send(neighbour, own, Map.of("tenant", victim.tenant()));
        require(!repeated.ok(), "A request with two tenants got " + repeated);
        List<Response> responses = new ArrayList<>(List.of(repeated));
        if (own.containsKey("account")) {
            responses.add(operation.send(neighbour, with(own, "account", "../" + victim.tenant() + "/safe"), Map.of()));
        }
        if (operation.takes("next")) {
            responses.add(operation.send(neighbour, own, Map.of("next", victim.tenant() + "/")));
        }
        return responses;
    }

    private JsonNode settledAccounts() {
        Calls.until(
                "A payment does not end",
                () -> victim.get("/accounts/" + Tenant.TRANSIT),
                transit -> transit.required("balance").asLong() == 0);
        return victim.get("/accounts");
    }

    private void checkFeed(Operation feed) {
        Map<String, String> victims = Map.of("partition", victim.tenant());
        requireToken(feed, victims);
        requireStatus(403, neighbour, feed.send(neighbour, victims, Map.of()));
        requireStatus(400, neighbour, feed.send(neighbour, Map.of(), Map.of()));
        int shard = DemoNode.SERVICE.shardOf(victim.tenant());
        requireStatus(400, neighbour, feed.send(neighbour, Map.of("shard", shard), Map.of()));
        String secret = String.valueOf(SECRET);
        require(!eventsOf(neighbour).contains(secret), neighbour.name() + " got the victim's events.");
        String own = eventsOf(victim);
        require(own.contains(secret), "The owner did not get its own events.");
        require(!own.contains(neighbour.tenant()), victim.name() + " got the neighbour's events.");
        Map<String, String> state = Map.of("partition", neighbour.tenant(), "after", "state");
        require(!feed.send(neighbour, state, Map.of()).ok(), "The feed sends the state.");
    }

    /** Reads up to a new event of the reader, and thus past all earlier ones of its shard. */
    private static String eventsOf(Caller reader) {
        String last = Load.credit(reader, Load.BANK, 1, "The last event");
        Response feed = reader.send("GET", Audit.feedOf(reader), null, () -> line -> line.contains(last));
        requireStatus(200, reader, feed);
        return feed.body();
    }

    /** Tries the victim's claims under the neighbour's signature. */
    private void requireToken(Operation operation, Map<String, ?> fields) {
        String token = victim.token().substring(0, victim.token().lastIndexOf('.'))
                + neighbour.token().substring(neighbour.token().lastIndexOf('.'));
        Caller forger = new Caller(victim.nodes(), victim.tenant(), "forger", token, victim.accept());
        requireStatus(401, forger, operation.send(forger, fields, Map.of()));
    }

    private static Map<String, Object> with(Map<String, ?> fields, String name, String value) {
        Map<String, Object> changed = new TreeMap<>(fields);
        changed.put(name, value);
        return changed;
    }

    private static void requireStatus(int status, Caller caller, Response response) {
        require(
                response.status() == status,
                caller.name() + " got " + response.status() + " instead of " + status + ".");
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }
}
