package io.murmuration.http;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Index;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A partitioned machine whose requests let a caller choose any key, range and position. */
final class Wallets {
    record Wallet(int balance) {}

    sealed interface Change {
        String wallet();
    }

    record Deposit(String wallet, Optional<String> note) implements Change, Command<Integer> {}

    record Batch(String wallet, List<Deposit> parts) implements Change, Command<Integer> {}

    record DepositWhen(String wallet, String watched) implements Change, Command<Integer> {}

    record DepositThen(String wallet, String watched) implements Change, Command<Integer> {}

    record Balance(String wallet) implements Query<Integer> {}

    record Funded(String wallet) implements Query<Integer> {}

    record ByKey(String prefix, Optional<String> next, Optional<Integer> limit) implements Query<Listing> {}

    record ByBalance(Optional<String> tenant, Optional<String> next) implements Query<Listing> {}

    record Listing(List<String> keys, Optional<String> next) {}

    record Deposited(String by, String note) {}

    private static final Index<Wallet, Integer> ALL = Index.of("all", Wallet.class, Wallet::balance);
    private static final Index<Wallet, Integer> OWN =
            Index.of("own", Wallet.class, Wallet::balance).perPartition();

    private Wallets() {}

    static StateMachine<Entities<Wallet>> machine() {
        return Entities.startingFrom(new Wallet(0), Change.class, Change::wallet)
                .partitionedAt('/')
                .index(ALL)
                .index(OWN)
                .on(Deposit.class, Wallets::deposit)
                .on(Batch.class, Wallets::count)
                .on(DepositWhen.class, Wallets::count)
                .on(DepositThen.class, Wallets::count)
                .answering(Balance.class, Balance::wallet, (wallet, query) -> wallet.balance())
                .answering(Funded.class, Funded::wallet, (wallet, query) -> wallet.balance())
                .paging(
                        ByKey.class,
                        Wallets::keys,
                        (page, query) -> new Listing(
                                page.entries().stream().map(Page.Entry::key).toList(), page.next()))
                .pagingRows(
                        ByBalance.class,
                        Wallets::rows,
                        (page, query) -> new Listing(
                                page.entries().stream()
                                        .map(RowPage.Entry::entity)
                                        .toList(),
                                page.next()))
                .publishing(Deposited.class, Duration.ofDays(1), 1L << 30)
                .rejectingOnException()
                .build();
    }

    // sample fold begins
    static Applied<Wallet, Integer> deposit(Wallet wallet, Deposit deposit, Meta meta) {
        String by = meta.caller().orElse("system");
        int balance = wallet.balance() + 1;
        return Applied.of(new Wallet(balance), balance)
                .publish(new Deposited(by, deposit.note().orElse("")));
    }
    // sample fold ends

    private static Applied<Wallet, Integer> count(Wallet wallet, Change change, Meta meta) {
        return Applied.of(new Wallet(wallet.balance() + 1), wallet.balance() + 1);
    }

    private static KeyRange keys(ByKey query) {
        return KeyRange.withPrefix(query.prefix())
                .continuingAt(query.next())
                .limitedTo(query.limit().orElse(2));
    }

    private static RowRange<Wallet> rows(ByBalance query) {
        return query.tenant()
                .map(OWN.all()::in)
                .orElse(ALL.all())
                .continuingAt(query.next())
                .limitedTo(2);
    }
}
