package io.murmuration.benchmarks.compare;

import io.murmuration.Murmuration;
import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.TcpClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * The workload of {@link PeerNode} that is compared with PostgreSQL: debits of sharded entities under idempotency keys.
 * Thread-safe.
 */
final class PeerAccounts {
    /** The setting that selects this workload. */
    static final String SHARDS = "benchmark.account-shards";

    record Account(long balance) {}

    sealed interface Posting extends Command<Long> {
        String account();
    }

    record Open(String account) implements Posting {}

    record Debit(String account, long amount) implements Posting {}

    record Balance(String account) implements Query<Long> {}

    private final Murmuration groups;
    private final ShardedService service;

    PeerAccounts(MurmurationNode node) {
        StateMachine<Entities<Account>> machine = Entities.startingFrom(new Account(0), Posting.class, Posting::account)
                .on(Open.class, (account, open, meta) -> withBalance(PeerClient.OPENING_BALANCE))
                .on(
                        Debit.class,
                        (account, debit, meta) -> account.balance() < debit.amount()
                                ? Applied.rejected(account, "The balance is too low.")
                                : withBalance(account.balance() - debit.amount()))
                .answering(Balance.class, Balance::account, (account, query) -> account.balance())
                .build(Balance.class);
        groups = Murmuration.get(node.system());
        service = Sharding.get(node.system())
                .start(ShardedGroup.of(
                        "accounts",
                        machine,
                        ShardSettings.ofShards(node.system().settings().config().getInt(SHARDS))));
    }

    static Applied<Account, Long> withBalance(long balance) {
        return Applied.of(new Account(balance), balance);
    }

    CompletionStage<Long> handle(byte[] data) {
        if (data.length <= TcpClient.TERM_BYTES) {
            return groups.replica(
                            service.definition().groupName(service.definition().shardOf("0")))
                    .map(replica -> PeerNode.leadership(replica, data))
                    .orElse(CompletableFuture.completedFuture(-1L));
        }
        ByteBuffer request = ByteBuffer.wrap(data);
        long key = request.getLong();
        return switch (data.length) {
            case Long.BYTES -> service.query(new Balance(Long.toString(key)));
            case TcpClient.FILL_BYTES -> open(key, request.getInt(), each -> service.ask(new Open(each)));
            default ->
                service.ask(PeerClient.newRequestKey().toString(), new Debit(Long.toString(key), request.getLong()));
        };
    }

    static CompletionStage<Long> open(long from, int count, Function<String, CompletionStage<Long>> opener) {
        return CompletableFuture.allOf(LongStream.range(from, from + count)
                        .mapToObj(key -> opener.apply(Long.toString(key)).toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .thenApply(all -> (long) count);
    }
}
