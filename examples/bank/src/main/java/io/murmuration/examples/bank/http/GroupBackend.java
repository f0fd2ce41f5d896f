package io.murmuration.examples.bank.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Explanation;
import io.murmuration.Indexed;
import io.murmuration.Replica;
import io.murmuration.examples.bank.ledger.BankCommand.Deposit;
import io.murmuration.examples.bank.ledger.BankCommand.Open;
import io.murmuration.examples.bank.ledger.BankCommand.Transfer;
import io.murmuration.examples.bank.ledger.BankCommand.Withdraw;
import io.murmuration.examples.bank.ledger.Ledger;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Executes requests on this node's replica of the unsharded bank. */
final class GroupBackend implements Backend {
    private final Replica<Ledger> bank;

    GroupBackend(Replica<Ledger> bank) {
        this.bank = bank;
    }

    @Override
    public CompletionStage<HttpResponse> open(String account, Duration timeout) {
        return bank.ask(new Open(account), timeout)
                .thenApply(opened ->
                        Json.answer(opened.created() ? 201 : 200, Json.account(opened.account(), opened.balance())));
    }

    @Override
    public CompletionStage<HttpResponse> deposit(String account, long cents, String paymentId, Duration timeout) {
        return bank.ask(new Deposit(account, cents, paymentId), timeout)
                .thenApply(receipt -> Json.answer(200, Json.receipt(receipt)));
    }

    @Override
    public CompletionStage<HttpResponse> withdraw(String account, long cents, String paymentId, Duration timeout) {
        return bank.ask(new Withdraw(account, cents, paymentId), timeout)
                .thenApply(receipt -> Json.answer(200, Json.receipt(receipt)));
    }

    @Override
    public CompletionStage<HttpResponse> transfer(
            String from, String to, long cents, String paymentId, Duration timeout) {
        return bank.ask(new Transfer(from, to, cents, paymentId), timeout).thenApply(done -> {
            ObjectNode answer = Json.object();
            answer.set("from", Json.account(from, done.from().balance()));
            answer.set("to", Json.account(to, done.to().balance()));
            return Json.answer(200, answer.put("index", done.index()));
        });
    }

    @Override
    public CompletionStage<HttpResponse> balance(String account, RequestOptions options) {
        return read(options, ledger -> ledger.balanceOf(account)).thenApply(found -> {
            OptionalLong balance = found.value();
            return balance.isEmpty()
                    ? Problem.notOpen(account, found.index()).response()
                    : Json.answer(
                            200, Json.account(account, balance.getAsLong()).put("index", found.index()));
        });
    }

    @Override
    public CompletionStage<HttpResponse> accounts(String after, int limit, RequestOptions options) {
        return read(options, ledger -> ledger.page(after, limit))
                .thenApply(found -> Json.answer(200, Json.page(found.value()).put("index", found.index())));
    }

    @Override
    public CompletionStage<HttpResponse> total(RequestOptions options) {
        return read(
                        options,
                        ledger ->
                                Json.object().put("accounts", ledger.accounts()).put("total", ledger.total()))
                .thenApply(found -> Json.answer(200, found.value().put("index", found.index())));
    }

    @Override
    public CompletionStage<Explanation> explain() {
        return bank.explain();
    }

    private <T> CompletionStage<Indexed<T>> read(RequestOptions options, Function<Ledger, T> query) {
        if (options.local()) {
            return bank.readLocal(query);
        }
        return bank.readIndexed(query, options.timeout());
    }
}
