package io.murmuration.compatibility.sql;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Each tenant has two accounts, more transfers between them than a deletion removes at once, and a hold. */
final class LedgerExample extends Example {
    private static final int TENANTS = 6;
    private static final int TRANSFERS = 20;

    LedgerExample() {
        super(
                List.of("Ledger", "Account", "Tenant", "Valid"),
                new Migrated("Account$Line", "lines", "amount"),
                "holds");
        columns.putAll(Map.of(
                "entities", "_key, accounts",
                "accounts", "_key, _partition, balance, held",
                "lines", "_key, _row::int, caller, amount",
                "holds", "_key, _row, value"));
    }

    @Override
    void fill(Sender sender) throws IOException {
        sender.send(
                "Open",
                "tenant,account,overdraft",
                lines(2 * TENANTS, n -> "t" + n / 2 + (n % 2 == 0 ? ",a" : ",b") + ",1000"));
        sender.send(
                "Transfer",
                "tenant,memo,legs",
                lines(
                        TENANTS * TRANSFERS,
                        n -> "t%d,rent,\"[{'account':'a','amount':-%d},{'account':'b','amount':%2$d}]\""
                                .formatted(n / TRANSFERS, n % TRANSFERS + 1)
                                .replace("'", "\"\"")));
        List<String> holds =
                sender.send("Hold", "tenant,account,amount,ttl", lines(TENANTS, t -> "t" + t + ",b,7,PT12H"));
        int sum = TRANSFERS * (TRANSFERS + 1) / 2;
        for (int t = 0; t < TENANTS; t++) {
            String tenant = "t" + t;
            add("entities", tenant, 2);
            add("accounts", tenant + "/_transit", tenant, 0, 0);
            add("accounts", tenant + "/_clearing", tenant, 0, 0);
            add("accounts", tenant + "/a", tenant, -sum, 0);
            add("accounts", tenant + "/b", tenant, sum, 7);
            add("holds", tenant + "/b", holds.get(t), 7);
            add("_timers", tenant + "/b", holds.get(t));
            for (int line = 0; line < TRANSFERS; line++) {
                add("lines", tenant + "/a", line, "admin-token", -line - 1);
                add("lines", tenant + "/b", line, "admin-token", line + 1);
            }
        }
    }

    @Override
    void edit(Map<String, String> sources) {
        replace(
                sources,
                "Account",
                ".table(HOLDS)",
                ".on(Forget.class, (it, forget, meta) -> Applied.of(it).delete())");
        replace(
                sources,
                "Account",
                "record Create(",
                "record Forget(String tenant, String account) implements Change, Command<Void> {} record Create(");
        replace(sources, "Ledger", ".scopingEffectKeys()", ".scopingEffectKeys().droppingTable(\"holds\")");
    }

    @Override
    String forget(int number, Sender sender) throws IOException {
        sender.send("Forget", "tenant,account", List.of("t" + number + ",b"));
        return "t" + number + "/b";
    }
}
