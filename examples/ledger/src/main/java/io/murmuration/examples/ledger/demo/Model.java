package io.murmuration.examples.ledger.demo;

import io.murmuration.examples.ledger.Tenant;
import io.murmuration.examples.ledger.Tenant.Leg;
import io.murmuration.examples.ledger.Tenant.Pay;
import io.murmuration.examples.ledger.Tenant.Status;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** What the books must contain, given the operations that were acknowledged. It calls no service. Thread-safe. */
final class Model {
    /** One line of a statement. The caller is empty if the ledger has acted by itself. */
    record Posting(String tenant, String account, String id, long amount, String caller) {}

    private final Queue<Posting> postings = new ConcurrentLinkedQueue<>();
    private final Map<String, Long> overdrafts = new ConcurrentHashMap<>();

    void opened(String tenant, String account, long overdraft) {
        overdrafts.put(tenant + "/" + Tenant.TRANSIT, 0L);
        overdrafts.put(tenant + "/" + Tenant.CLEARING, Long.MAX_VALUE);
        overdrafts.put(tenant + "/" + account, overdraft);
    }

    void transferred(String tenant, String id, List<Leg> legs, String caller) {
        legs.forEach(leg -> postings.add(new Posting(tenant, leg.account(), id, leg.amount(), caller)));
    }

    void moved(String tenant, String id, long amount, String from, String to, String caller) {
        transferred(tenant, id, List.of(new Leg(from, -amount), new Leg(to, amount)), caller);
    }

    /** Returns the status that the payment must reach. */
    Status paid(Pay pay, String id, String caller) {
        moved(pay.tenant(), id, pay.amount(), pay.account(), Tenant.TRANSIT, caller);
        if (!overdrafts.containsKey(pay.toTenant() + "/" + pay.to())) {
            moved(pay.tenant(), id, pay.amount(), Tenant.TRANSIT, pay.account(), "");
            return Status.REFUNDED;
        }
        moved(pay.toTenant(), id, pay.amount(), Tenant.CLEARING, pay.to(), "");
        moved(pay.tenant(), id, pay.amount(), Tenant.TRANSIT, Tenant.CLEARING, "");
        return Status.SETTLED;
    }

    /** Returns the model of the same accounts, had only these operations run. A payment has all of its steps. */
    Model withOnly(Set<String> ids) {
        Model part = new Model();
        part.overdrafts.putAll(overdrafts);
        postings.stream().filter(each -> ids.contains(each.id())).forEach(part.postings::add);
        return part;
    }

    /** Adds an operation of another model under a new id. */
    void repeated(Model other, String id, String newId) {
        other.postings.stream()
                .filter(each -> each.id().equals(id))
                .forEach(it -> postings.add(new Posting(it.tenant(), it.account(), newId, it.amount(), it.caller())));
    }

    long balanceOf(String tenant, String account) {
        return postingsOf(tenant).stream()
                .filter(each -> each.account().equals(account))
                .mapToLong(Posting::amount)
                .sum();
    }

    List<Posting> postingsOf(String tenant) {
        return postings.stream().filter(each -> each.tenant().equals(tenant)).toList();
    }

    /** The overdrafts of a tenant's accounts, by their keys. */
    Map<String, Long> accountsOf(String tenant) {
        Map<String, Long> accounts = new TreeMap<>(overdrafts);
        accounts.keySet().removeIf(key -> !key.startsWith(tenant + "/"));
        return accounts;
    }
}
