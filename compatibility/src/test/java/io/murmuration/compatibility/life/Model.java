package io.murmuration.compatibility.life;

import io.murmuration.compatibility.life.Application.Sale;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the shop must contain. It knows nothing of shards, stored names or encodings. */
final class Model {
    /** Stands for the price in the event of a removed order. */
    static final String REMOVED = "removed";

    /** A command with an idempotency key, its reply, and the form in which its price was sent. */
    record Receipt(Sale sale, int reply, int form) {}

    final SortedMap<String, Integer> spent = new TreeMap<>();
    final SortedMap<String, Integer> revenue = new TreeMap<>();
    final SortedMap<String, Sale> orders = new TreeMap<>();
    final Map<Integer, Integer> uses = new TreeMap<>();
    final CardModel cards = new CardModel();
    final List<Receipt> receipts = new ArrayList<>();
    private final Map<Integer, Map<String, String>> notes = new TreeMap<>();

    /** The orders that came from a CSV file, and so have no timers. */
    private final Set<String> imported = new TreeSet<>();

    /** The events of the service's current history, including those from before a resharding. */
    final List<String> events = new ArrayList<>();
    /** All events of this life, also those that a restore or an import has undone. Copies share the list. */
    final List<String> everPublished;

    private int version;

    Model() {
        this(new ArrayList<>());
    }

    private Model(List<String> everPublished) {
        this.everPublished = everPublished;
    }

    Model onlyCustomers() {
        Model copy = new Model(everPublished);
        copy.version = version;
        copy.spent.putAll(spent);
        return copy;
    }

    Model onlyCustomersAndOrders() {
        Model copy = onlyCustomers();
        copy.orders.putAll(orders);
        copy.imported.addAll(orders.keySet());
        return copy;
    }

    Model copy() {
        Model copy = onlyCustomers();
        copy.revenue.putAll(revenue);
        copy.orders.putAll(orders);
        copy.imported.addAll(imported);
        copy.events.addAll(events);
        copy.uses.putAll(uses);
        cards.receipts.forEach(receipt -> copy.cards.give(receipt.gift()));
        copy.receipts.addAll(receipts);
        notes.forEach((table, texts) -> copy.notes(table).putAll(texts));
        return copy;
    }

    int place(Sale sale, int fee, int form) {
        orders.put(sale.id(), sale);
        publish(sale.id() + " " + sale.price());
        revenue.merge(sale.product(), sale.price().cents(), Integer::sum);
        int total = spent.merge(sale.customer(), sale.price().cents() + fee, Integer::sum);
        receipts.add(new Receipt(sale, total, form));
        return total;
    }

    void cancel(Sale sale) {
        orders.remove(sale.id());
        imported.remove(sale.id());
        publish(sale.id() + " " + REMOVED);
    }

    private void publish(String event) {
        events.add(event);
        everPublished.add(event);
    }

    /** Each order that a caller has placed keeps one long timer, as do some cards. */
    int timers() {
        return orders.size() - imported.size() + cards.timers.size();
    }

    /** The names of the timers with a wall-clock time. */
    List<String> lateTimers() {
        return orders.keySet().stream()
                .filter(id -> !imported.contains(id))
                .map("late-"::concat)
                .toList();
    }

    /** Each upgrade command adds a cent to one product. */
    void upgrade(int to, List<Integer> repairs) {
        repairs.stream().filter(at -> at > version && at <= to).forEach(at -> revenue.merge("p0", 1, Integer::sum));
        version = to;
    }

    void forget(String customer) {
        spent.remove(customer);
        List.copyOf(orders.values()).stream()
                .filter(sale -> sale.customer().equals(customer))
                .forEach(this::cancel);
        notes.values().forEach(texts -> texts.remove(customer));
    }

    /** The note of each customer. */
    Map<String, String> notes(int table) {
        return notes.computeIfAbsent(table, any -> new TreeMap<>());
    }

    List<String> noteLines(int table) {
        return notes(table).entrySet().stream()
                .map(note -> note.getKey() + " note " + note.getValue())
                .toList();
    }

    /** The orders with a mail, or all if it is empty, in the order of the table or of an index. */
    List<String> orderLines(boolean byMail, String mail) {
        return orders.values().stream()
                .filter(sale -> mail.isEmpty() || sale.mail().equals(mail))
                .sorted(Comparator.comparing((Sale sale) -> byMail ? sale.mail() : "")
                        .thenComparing(Sale::customer))
                .map(sale -> sale.customer() + " " + sale.id() + " " + sale.mail() + " " + sale.price())
                .toList();
    }

    /** The answer and the timer of each order have added its price exactly once. */
    List<String> finishedLines(String customer, boolean newestFirst) {
        return orders.values().stream()
                .filter(sale -> sale.customer().equals(customer))
                .map(sale -> customer + " " + sale.id() + (" " + sale.price().cents()).repeat(2))
                .sorted(newestFirst ? Comparator.reverseOrder() : Comparator.naturalOrder())
                .toList();
    }

    List<String> rankingLines() {
        return spent.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(customer -> customer.getKey() + " " + customer.getKey() + " " + customer.getValue())
                .toList();
    }

    List<String> reportLines() {
        return orders.values().stream()
                .map(sale -> sale.id() + " " + sale.price())
                .toList();
    }
}
