package io.murmuration.examples.bank.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Explanation;
import io.murmuration.examples.bank.ledger.BankCommand.Balance;
import io.murmuration.examples.bank.ledger.Ledger.Page;
import io.murmuration.examples.bank.ledger.Names;
import io.murmuration.examples.bank.ledger.ShardCommand.Deposit;
import io.murmuration.examples.bank.ledger.ShardCommand.Open;
import io.murmuration.examples.bank.ledger.ShardCommand.Transfer;
import io.murmuration.examples.bank.ledger.ShardCommand.Withdraw;
import io.murmuration.examples.bank.ledger.ShardQuery.BalanceOf;
import io.murmuration.examples.bank.ledger.ShardQuery.PageOf;
import io.murmuration.examples.bank.ledger.ShardQuery.Totals;
import io.murmuration.examples.bank.ledger.ShardQuery.TotalsOf;
import io.murmuration.examples.bank.ledger.ShardQuery.TransferOf;
import io.murmuration.examples.bank.ledger.TransferState;
import io.murmuration.sharding.ShardedService;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Executes requests on the sharded bank. The service finds each account's shard, whether or not it is on this node. */
final class ShardedBackend implements Backend {
    private final ShardedService bank;
    private final LocalReplicas local;

    ShardedBackend(ShardedService bank, LocalReplicas local) {
        this.bank = bank;
        this.local = local;
    }

    @Override
    public CompletionStage<HttpResponse> open(String account, Duration timeout) {
        return bank.ask(new Open(account), timeout).thenApply(opened -> {
            ObjectNode json = Json.account(account, opened.balance())
                    .put("groupId", opened.group().toString());
            return fromShard(opened.created() ? 201 : 200, account, json);
        });
    }

    @Override
    public CompletionStage<HttpResponse> deposit(String account, long cents, String paymentId, Duration timeout) {
        return bank.ask(new Deposit(account, cents, paymentId), timeout)
                .thenApply(receipt -> fromShard(200, account, Json.receipt(receipt)));
    }

    @Override
    public CompletionStage<HttpResponse> withdraw(String account, long cents, String paymentId, Duration timeout) {
        return bank.ask(new Withdraw(account, cents, paymentId), timeout)
                .thenApply(receipt -> fromShard(200, account, Json.receipt(receipt)));
    }

    /** Answers 202, because the payee's shard may still refuse. */
    @Override
    public CompletionStage<HttpResponse> transfer(
            String from, String to, long cents, String paymentId, Duration timeout) {
        return bank.ask(new Transfer(from, to, cents, paymentId), timeout)
                .thenApply(state -> fromShard(202, from, json(state)));
    }

    @Override
    public CompletionStage<HttpResponse> balance(String account, RequestOptions options) {
        return bank.query(new BalanceOf(account), readTimeout(options))
                .thenApply(balance -> balance.isEmpty()
                        ? Problem.notOpen(account, null).response()
                        : fromShard(200, account, Json.account(account, balance.getAsLong())));
    }

    @Override
    public CompletionStage<HttpResponse> accounts(String after, int limit, RequestOptions options) {
        return bank.queryAll(new PageOf(after, limit), readTimeout(options))
                .thenApply(pages -> fromAllShards(Json.page(merge(pages.perShard(), limit))));
    }

    /** The bank's first accounts are among the first of each shard. */
    static Page merge(List<Page> pages, int limit) {
        List<Balance> all = pages.stream()
                .flatMap(page -> page.accounts().stream())
                .sorted(Comparator.comparing(Balance::account))
                .toList();
        boolean more = all.size() > limit || pages.stream().anyMatch(page -> page.next() != null);
        return more ? new Page(all.subList(0, limit), all.get(limit - 1).account()) : new Page(all, null);
    }

    @Override
    public CompletionStage<HttpResponse> total(RequestOptions options) {
        return bank.queryAll(new TotalsOf(), readTimeout(options))
                .thenApply(totals -> fromAllShards(
                        Json.of(totals.perShard().stream().reduce(Totals::plus).orElseThrow())));
    }

    @Override
    public CompletionStage<Explanation> explain() {
        return local.explain();
    }

    @Override
    public Map<String, Function<RequestOptions, CompletionStage<HttpResponse>>> moreReads() {
        return Map.of(
                "transfers", this::transferState,
                "placement", this::placement,
                "murmuration/groups/bank/view", ShardedBackend::noSingleGroup,
                "murmuration/groups/bank/views", ShardedBackend::noSingleGroup);
    }

    private CompletionStage<HttpResponse> transferState(RequestOptions options) {
        String from = Body.account("from", options.query("from").orElse(""));
        String key = options.query("key")
                .flatMap(IdempotencyKey::stored)
                .orElseThrow(() -> new Problem.Thrown(
                        Problem.malformed("key", "The key must be the transfer's Idempotency-Key, URL-encoded.")));
        return bank.query(new TransferOf(from, key), readTimeout(options))
                .thenApply(found -> found.map(state -> fromShard(200, from, json(state)))
                        .orElseGet(() -> Problem.noSuchTransfer(Names.ACCOUNT.shown(from))
                                .response()));
    }

    private CompletionStage<HttpResponse> placement(RequestOptions options) {
        return bank.admin().placement(readTimeout(options)).thenApply(map -> Json.answer(200, Json.of(map)));
    }

    private static CompletionStage<HttpResponse> noSingleGroup(RequestOptions options) {
        String detail = "This bank has a group for each shard; see /placement, or the console on the management port.";
        throw new Problem.Thrown(Problem.of(404, "no-such-resource", "No such resource", detail));
    }

    private static Duration readTimeout(RequestOptions options) {
        if (options.local()) {
            throw new Problem.Thrown(Problem.malformed(
                    "consistency", "A node of a sharded bank has only some accounts, so reads cannot be local."));
        }
        return options.timeout();
    }

    private static ObjectNode json(TransferState state) {
        ObjectNode json = Json.object().put("state", state.stage().name().toLowerCase(Locale.ROOT));
        json.put("reason", state.reason() == null ? null : state.reason().code());
        ObjectNode from = json.putObject("from").put("account", Names.ACCOUNT.shown(state.from()));
        if (state.stage() != TransferState.Stage.REFUSED) {
            from.put("balance", state.fromBalance());
        }
        json.putObject("to").put("account", Names.ACCOUNT.shown(state.to()));
        return json.put("amount", state.cents()).put("index", state.index());
    }

    private HttpResponse fromShard(int status, String account, ObjectNode json) {
        return Json.answer(status, json.put("shard", bank.definition().shardOf(account)));
    }

    private HttpResponse fromAllShards(ObjectNode json) {
        return Json.answer(200, json.put("shards", bank.definition().shards()).put("snapshot", false));
    }
}
