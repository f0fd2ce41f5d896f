package io.murmuration.benchmarks.compare;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.benchmarks.compare.PeerAccounts.Account;
import io.murmuration.benchmarks.compare.PeerAccounts.Balance;
import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.TcpClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;

/** Like {@link PeerAccounts}, with atomic transfers. Any account may pay any other, so all are in one group. */
final class PeerTransfers {
    sealed interface Posting extends Command<Long> {
        String account();
    }

    record Open(String account) implements Posting {}

    record Credit(String account, long amount) implements Posting {}

    record Transfer(String account, String payee, long amount, long fee) implements Posting {}

    private final Replica<Entities<Account>> group;

    PeerTransfers(MurmurationNode node) {
        group = node.start(Group.of(
                "accounts",
                Entities.startingFrom(new Account(0), Posting.class, Posting::account)
                        .calling(Credit.class)
                        .on(Open.class, (account, open, meta) -> PeerAccounts.withBalance(PeerClient.OPENING_BALANCE))
                        .on(
                                Credit.class,
                                (account, credit, meta) ->
                                        PeerAccounts.withBalance(account.balance() + credit.amount()))
                        .onRows(Transfer.class, (payer, rows, transfer, meta) -> {
                            long rest = payer.balance() - transfer.amount() - transfer.fee();
                            if (rest < 0) {
                                return Applied.rejected(payer, "The balance is too low.");
                            }
                            rows.call(new Credit(transfer.payee(), transfer.amount()));
                            if (transfer.fee() > 0) {
                                rows.call(new Credit("0", transfer.fee()));
                            }
                            return PeerAccounts.withBalance(rest);
                        })
                        .answering(Balance.class, Balance::account, (account, query) -> account.balance())
                        .build(Balance.class)));
    }

    CompletionStage<Long> handle(byte[] data) {
        if (data.length <= TcpClient.TERM_BYTES) {
            return PeerNode.leadership(group, data);
        }
        ByteBuffer request = ByteBuffer.wrap(data);
        long key = request.getLong();
        return switch (data.length) {
            case Long.BYTES -> group.query(new Balance(Long.toString(key)));
            case TcpClient.FILL_BYTES -> PeerAccounts.open(key, request.getInt(), each -> group.ask(new Open(each)));
            default ->
                group.ask(
                        PeerClient.newRequestKey().toString(),
                        new Transfer(Long.toString(key), Long.toString(request.getLong()), 1, request.getLong()));
        };
    }
}
