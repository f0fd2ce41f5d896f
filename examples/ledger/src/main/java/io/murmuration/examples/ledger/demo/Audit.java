package io.murmuration.examples.ledger.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.examples.ledger.LedgerApi;
import io.murmuration.examples.ledger.demo.Model.Posting;
import io.murmuration.examples.support.Calls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Compares the accounts, statements and events of an idle ledger with a model. It changes nothing. */
final class Audit {
    private Audit() {}

    /** Takes one caller of each tenant. Returns a summary, or throws. */
    static String check(Model model, List<Caller> auditors) {
        int lines = auditors.stream().mapToInt(auditor -> check(model, auditor)).sum();
        return "All balances, " + lines + " statement lines with their callers, and the events match the model.";
    }

    private static int check(Model model, Caller auditor) {
        Map<String, Long> overdrafts = model.accountsOf(auditor.tenant());
        List<JsonNode> accounts = Calls.until(
                "Some holds do not expire",
                () -> auditor.entriesOfAllPages("/accounts"),
                all -> all.stream()
                        .allMatch(each -> each.requiredAt("/entity/held").asLong() == 0));
        List<String> keys =
                accounts.stream().map(each -> each.path("key").asText()).toList();
        requireSame("accounts", overdrafts.keySet(), keys);

        List<Posting> lines = new ArrayList<>();
        for (JsonNode account : accounts) {
            String key = account.path("key").asText();
            lines.addAll(statement(
                    auditor, key, account.requiredAt("/entity/balance").asLong(), overdrafts.getOrDefault(key, 0L)));
        }
        List<Posting> expected = model.postingsOf(auditor.tenant());
        requireSame("statements", expected, lines);
        List<JsonNode> events = events(auditor, expected.size());
        requireSame(
                "events",
                expected,
                events.stream().flatMap(event -> legsIn(event).stream()).toList());
        return lines.size();
    }

    /** Also checks that the lines lead back from the balance to zero, and never exceed the overdraft. */
    private static List<Posting> statement(Caller auditor, String key, long balance, long overdraft) {
        String account = key.substring(key.indexOf('/') + 1);
        List<Posting> lines = new ArrayList<>();
        long running = balance;
        for (JsonNode entry : auditor.entriesOfAllPages("/accounts/" + account + "/statement")) {
            JsonNode line = entry.required("value");
            if (line.required("balance").asLong() != running || running < -overdraft) {
                throw new IllegalStateException(key + " is overdrawn, or should have " + running + " at " + line);
            }
            long amount = line.required("amount").asLong();
            running -= amount;
            lines.add(posting(auditor.tenant(), account, amount, line));
        }
        if (running != 0) {
            throw new IllegalStateException("The balance of " + key + " is " + running + " above its statement.");
        }
        return lines;
    }

    /** Reads a tenant's events from the oldest, until they have so many legs. */
    static List<JsonNode> events(Caller auditor, int legs) {
        var feed = auditor.send("GET", feedOf(auditor), null, () -> {
            AtomicInteger read = new AtomicInteger();
            return line -> read.addAndGet(legsIn(dataOf(line)).size()) >= legs;
        });
        return feed.body()
                .lines()
                .map(Audit::dataOf)
                .filter(data -> data.has("value"))
                .toList();
    }

    /** The path of all retained events of a caller's tenant. */
    static String feedOf(Caller reader) {
        return LedgerApi.FEED + "?after=oldest&partition=" + Caller.encode(reader.tenant());
    }

    private static JsonNode dataOf(String line) {
        return Caller.parse(line.startsWith("data:") ? line.substring("data:".length()) : "{}");
    }

    private static List<Posting> legsIn(JsonNode event) {
        List<Posting> legs = new ArrayList<>();
        for (JsonNode leg : event.at("/value/legs")) {
            String account = leg.path("account").asText();
            legs.add(posting(
                    event.path("key").asText(), account, leg.path("amount").asLong(), event.path("value")));
        }
        return legs;
    }

    private static Posting posting(String tenant, String account, long amount, JsonNode booking) {
        String caller = booking.hasNonNull("caller") ? booking.path("caller").asText() : "";
        return new Posting(tenant, account, booking.path("id").asText(), amount, caller);
    }

    private static <T> void requireSame(String what, Collection<T> expected, Collection<T> actual) {
        Map<T, Integer> surplus = new LinkedHashMap<>();
        actual.forEach(each -> surplus.merge(each, 1, Integer::sum));
        expected.forEach(each -> surplus.merge(each, -1, Integer::sum));
        surplus.forEach((each, count) -> {
            if (count != 0) {
                throw new IllegalStateException(
                        "The " + what + " differ from the model. They " + (count > 0 ? "also have " : "lack ") + each);
            }
        });
    }
}
