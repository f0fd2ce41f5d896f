package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.GroupClient;
import io.murmuration.machine.Page;
import io.murmuration.rocksdb.Account.Accounts;
import io.murmuration.rocksdb.Account.Balance;
import io.murmuration.rocksdb.Account.Deposit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Makes deposits, and keeps the balances that they must result in. */
final class Balances {

    static final Duration LONG = Duration.ofMinutes(1);

    private static final int BATCH = 500;

    private final Map<String, Long> expected = new TreeMap<>();

    void deposit(GroupClient client, int from, int until) {
        List<CompletionStage<Long>> pending = new ArrayList<>();
        for (int number = from; number < until; number++) {
            String account = "account-" + number;
            expected.merge(account, number + 1L, Long::sum);
            pending.add(client.ask(new Deposit(account, number + 1L, ("note " + number).repeat(20)), LONG));
            if (pending.size() == BATCH) {
                pending.forEach(Balances::join);
                pending.clear();
            }
        }
        pending.forEach(Balances::join);
    }

    void add(String account, long amount) {
        expected.merge(account, amount, Long::sum);
    }

    void assertHeldBy(GroupClient client) {
        assertEqualTo(read(client));
    }

    /** Reads each account by itself, as a sharded service has no order of keys. */
    void assertEachHeldBy(GroupClient client) {
        Map<String, Long> found = new TreeMap<>();
        List<String> accounts = List.copyOf(expected.keySet());
        for (int from = 0; from < accounts.size(); from += BATCH) {
            Map<String, CompletionStage<Long>> asked = new TreeMap<>();
            for (String account : accounts.subList(from, Math.min(from + BATCH, accounts.size()))) {
                asked.put(account, client.query(new Balance(account), LONG));
            }
            asked.forEach((account, balance) -> found.put(account, join(balance)));
        }
        assertEqualTo(found);
    }

    void assertEqualTo(Map<String, Long> found) {
        assertThat(Stream.concat(expected.keySet().stream(), found.keySet().stream())
                        .distinct()
                        .filter(account -> !Objects.equals(expected.get(account), found.get(account)))
                        .map(account -> account + " has " + found.get(account) + ", not " + expected.get(account))
                        .limit(30))
                .isEmpty();
    }

    static Map<String, Long> read(GroupClient client) {
        Map<String, Long> found = new TreeMap<>();
        Optional<String> next = Optional.empty();
        do {
            Page<Account> page = join(client.query(new Accounts(next), LONG));
            page.entries().forEach(each -> found.put(each.key(), each.entity().balance()));
            next = page.next();
        } while (next.isPresent());
        return found;
    }

    static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
