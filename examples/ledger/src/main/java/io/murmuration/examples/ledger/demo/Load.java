package io.murmuration.examples.ledger.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.examples.ledger.Tenant.Leg;
import io.murmuration.examples.ledger.Tenant.Pay;
import io.murmuration.examples.ledger.Tenant.Status;
import io.murmuration.examples.ledger.demo.Caller.Request;
import io.murmuration.examples.ledger.demo.Caller.Response;
import io.murmuration.examples.support.Attempts;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Users who compete for a few accounts. They tell the model what the ledger has acknowledged. */
final class Load {
    static final String BANK = "bank";
    static final String FEES = "fees";

    private static final String MISSING = "missing";
    private static final String DEPOSIT = "Deposit";
    private static final Pattern REFUND = Pattern.compile("The payment (\\S+) was refunded");
    private static final List<String> CUSTOMERS = List.of("ann", "bob", "cy", "dee", "eve");

    /** A deposit, transfer or payment that the ledger has booked under an id. */
    record Receipt(Request request, String id, Instant acknowledged) {
        boolean isDeposit() {
            return DEPOSIT.equals(request.body().get("memo"));
        }
    }

    private final List<Caller> users;
    private final Queue<Receipt> receipts = new ConcurrentLinkedQueue<>();
    private final Map<String, Caller> longHolds = new ConcurrentHashMap<>();
    private final Model model;
    private final AtomicInteger begun = new AtomicInteger();
    private final Map<String, Integer> outcomes = new ConcurrentHashMap<>();

    Load(List<Caller> users, Model model) {
        this.users = users;
        this.model = model;
    }

    void openAccounts(Caller owner) {
        open(owner, BANK, 1_000_000_000);
        open(owner, FEES, 0);
        for (String customer : CUSTOMERS) {
            open(owner, customer, 0);
            deposit(owner, customer, 500);
        }
    }

    private void open(Caller owner, String account, long overdraft) {
        owner.post("/accounts", Map.of("account", account, "overdraft", overdraft))
                .json();
        model.opened(owner.tenant(), account, overdraft);
    }

    /** Runs each user in a thread, for as long as the condition holds. */
    CompletableFuture<Void> start(long seed, BooleanSupplier goOn) {
        return Threads.forEach(users, user -> {
            Random random = new Random(seed + users.indexOf(user));
            while (goOn.getAsBoolean()) {
                outcomes.merge(operate(user, random, begun.getAndIncrement()), 1, Integer::sum);
            }
        });
    }

    int begun() {
        return begun.get();
    }

    /** Waits until so many operations have begun. Each request has a timeout, so a load that stalls fails. */
    void await(CompletableFuture<Void> done, int count) {
        while (begun() < count && !done.isDone()) {
            Attempts.sleep(20);
        }
        if (done.isDone()) {
            done.join();
        }
    }

    List<Receipt> receipts() {
        return List.copyOf(receipts);
    }

    /** The users of the holds that last longer than a demo, by the holds' paths. The load has ended each of them. */
    Map<String, Caller> longHolds() {
        return Map.copyOf(longHolds);
    }

    Map<String, Integer> outcomes() {
        return new TreeMap<>(outcomes);
    }

    private String operate(Caller user, Random random, int number) {
        String from = anyOf(CUSTOMERS, random);
        String to = number % 7 == 0 ? MISSING : anyOf(CUSTOMERS, random);
        long amount = 1L + random.nextInt(300);
        return switch (number % 10) {
            case 0 -> deposit(user, from, 5);
            case 1, 2 ->
                pay(user, new Pay(user.tenant(), from, anyOf(users, random).tenant(), to, amount));
            case 3, 4 -> hold(user, from, to, amount, number % 3);
            // The debit comes last, so a lack of funds must undo two credits.
            default -> transfer(user, List.of(new Leg(FEES, 1), new Leg(to, amount), new Leg(from, -amount - 1)));
        };
    }

    private static <T> T anyOf(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }

    /** Returns the id of the transfer, which must succeed. */
    static String credit(Caller user, String account, long amount, String memo) {
        return idIn(creditRequest(user, account, amount, memo).send());
    }

    private static Request creditRequest(Caller user, String account, long amount, String memo) {
        List<Leg> legs = List.of(new Leg(BANK, -amount), new Leg(account, amount));
        return user.request("/transfers", Map.of("legs", legs, "memo", memo));
    }

    /** Returns the id of a transfer, or of a settled or refunded payment. Throws for any other response. */
    static String idIn(Response response) {
        Matcher refund = REFUND.matcher(response.body());
        if (response.status() == 409 && refund.find()) {
            return refund.group(1);
        }
        JsonNode reply = response.json();
        return (reply.isObject() ? reply.required("id") : reply).asText();
    }

    private String booked(Request request, Response response) {
        String id = idIn(response);
        receipts.add(new Receipt(request, id, Instant.now()));
        return id;
    }

    private String deposit(Caller user, String to, long amount) {
        Request request = creditRequest(user, to, amount, DEPOSIT);
        model.moved(user.tenant(), booked(request, request.send()), amount, BANK, to, user.name());
        return "deposited";
    }

    private String transfer(Caller user, List<Leg> legs) {
        Request request = user.request("/transfers", Map.of("legs", legs, "memo", "Transfer"));
        Response response = request.send();
        if (isDeclined(response)) {
            return "declined";
        }
        model.transferred(user.tenant(), booked(request, response), legs, user.name());
        return "transferred";
    }

    private String hold(Caller user, String from, String to, long amount, int ending) {
        String holds = "/accounts/" + from + "/holds";
        Response held = user.post(holds, Map.of("amount", amount, "ttl", ending == 0 ? "PT1S" : "PT1H"));
        if (isDeclined(held)) {
            return "declined";
        }
        String id = held.json().asText();
        if (ending == 0) {
            return "expired";
        }
        longHolds.put(holds + "/" + id, user);
        if (ending == 1) {
            Response captured = user.post(holds + "/" + id + "/capture", Map.of("to", to));
            if (captured.ok() || !to.equals(MISSING)) {
                captured.json();
                model.moved(user.tenant(), id, amount, from, to, user.name());
                return "captured";
            }
        }
        user.delete(holds + "/" + id).json(); // a rejected capture must have kept the hold
        return "released";
    }

    private String pay(Caller user, Pay pay) {
        Request request = user.request(
                "/accounts/" + pay.account() + "/payments",
                Map.of("toTenant", pay.toTenant(), "to", pay.to(), "amount", pay.amount()));
        Response response = request.send();
        if (isDeclined(response)) {
            return "declined";
        }
        String id = booked(request, response);
        Status status = response.ok() ? Status.SETTLED : Status.REFUNDED;
        Status expected = model.paid(pay, id, user.name());
        if (status != expected) {
            throw new IllegalStateException(pay + " is " + status + ", but should be " + expected + ".");
        }
        return status.name().toLowerCase(Locale.ROOT);
    }

    /** Any other rejection fails the demo. */
    private static boolean isDeclined(Response response) {
        return response.status() == 409
                && (response.body().contains("lacks funds") || response.body().contains(MISSING + " is unknown"));
    }
}
