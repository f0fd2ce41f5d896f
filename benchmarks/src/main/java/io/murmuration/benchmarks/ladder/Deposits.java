package io.murmuration.benchmarks.ladder;

import static io.murmuration.benchmarks.measure.Checks.check;

import io.murmuration.GroupClient;
import io.murmuration.benchmarks.entities.EntityNode;
import io.murmuration.benchmarks.ladder.Rung.Feature;
import io.murmuration.benchmarks.ladder.Service.Balance;
import io.murmuration.benchmarks.ladder.Service.Deposit;
import io.murmuration.benchmarks.measure.ClosedLoop;
import io.murmuration.benchmarks.measure.HttpLoad;
import io.murmuration.benchmarks.measure.Recorder.Measured;
import io.murmuration.benchmarks.peers.PeerClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends a rung's commands, and checks the service against the sums of what it has sent. Not thread-safe. */
final class Deposits implements AutoCloseable {
    static final int PAGE_ROWS = 20;

    private static final int BULK_IN_FLIGHT = 2_048;
    private static final int CHECKED_BALANCES = 5_000;
    private static final int CHECKED_KEYS = 32;
    private static final int AMOUNT_MAX = 1 << 20;

    private final Service service;
    private final Rung rung;
    private final GroupClient client;
    private final int httpPort;
    /** Of the first accounts only. */
    private final AtomicLongArray balances;

    private final List<Receipt> early = new ArrayList<>();
    private @Nullable HttpLoad http;

    private record Receipt(int account, String key, Deposit deposit, String reply) {}

    Deposits(Service service, GroupClient client, int httpPort) {
        this.service = service;
        this.rung = service.rung();
        this.client = client;
        this.httpPort = httpPort;
        this.balances = new AtomicLongArray(Math.min(service.accounts(), CHECKED_BALANCES));
    }

    /** Opens every account, without keys. */
    void fill() throws IOException {
        inBulk(service.accounts(), account -> client.ask(deposit(account)));
        while (rung.has(Feature.KEY) && early.size() < CHECKED_KEYS) {
            early.add(newReceipt());
        }
    }

    /** Runs a closed loop, and returns the number of its commands. */
    long run(int inFlight, Duration time) throws IOException {
        if (!rung.has(Feature.HTTP)) {
            return loop(() -> send(client), inFlight, time);
        }
        if (http == null || http.connections() != inFlight) {
            close();
            http = new HttpLoad(httpPort, inFlight);
        }
        return http.run(() -> request(newKey(), deposit(anyAccount())), time);
    }

    /** Reads pages from random places among the opening balances, and returns their number. */
    long page(int inFlight, Duration time) {
        return loop(
                () -> client.query(
                        new Service.From(ThreadLocalRandom.current().nextInt(AMOUNT_MAX / 10 * 9), PAGE_ROWS)),
                inFlight,
                time);
    }

    private static long loop(Supplier<CompletionStage<?>> request, int inFlight, Duration time) {
        Measured measured = new ClosedLoop(request)
                .run(inFlight, time)
                .toCompletableFuture()
                .join();
        check(measured.failures() == 0, measured.failures() + " requests failed: " + measured.failure());
        return measured.answers();
    }

    /** Sends one command. Any thread may call this. */
    CompletionStage<Long> send(GroupClient through) {
        Deposit deposit = deposit(anyAccount());
        return rung.has(Feature.KEY) ? through.ask(newKey(), deposit) : through.ask(deposit);
    }

    /** Whether keys should expire, but some from before the load are still retained. */
    boolean awaitsExpiry() throws IOException {
        while (rung.has(Feature.EXPIRY) && !early.isEmpty()) {
            if (isRetained(early.get(0))) {
                return true;
            }
            early.remove(0);
        }
        return false;
    }

    void verify() throws IOException {
        for (int n = 0; rung.has(Feature.KEY) && n < CHECKED_KEYS; n++) {
            // In the heap, the load evicts old keys.
            Receipt receipt = rung.has(Feature.DISK) && !rung.has(Feature.EXPIRY) ? early.get(n) : newReceipt();
            check(isRetained(receipt), "A retry did not get the first reply: " + receipt);
        }
        inBulk(balances.length(), this::verifyBalance);
    }

    private CompletionStage<Void> verifyBalance(int account) {
        long sent = balances.get(account);
        return client.query(new Balance(name(account)))
                .thenAccept(has -> check(has == sent, name(account) + " has " + has + " instead of " + sent + "."));
    }

    private Receipt newReceipt() throws IOException {
        int account = anyAccount() % balances.length();
        String key = newKey();
        Deposit deposit = deposit(account);
        return new Receipt(account, key, deposit, call(key, deposit));
    }

    /** Balances only grow, so a retry that is applied again has another reply. */
    private boolean isRetained(Receipt receipt) throws IOException {
        boolean retained = call(receipt.key(), receipt.deposit()).equals(receipt.reply());
        balances.addAndGet(receipt.account(), retained ? 0 : receipt.deposit().amount());
        return retained;
    }

    private String call(String key, Deposit deposit) throws IOException {
        return rung.has(Feature.HTTP)
                ? HttpLoad.call(httpPort, request(key, deposit))
                : client.ask(key, deposit).toCompletableFuture().join().toString();
    }

    private String request(String key, Deposit deposit) {
        return HttpLoad.post(
                "/deposit",
                rung.has(Feature.KEY) ? "Idempotency-Key: " + key + "\r\n" : "",
                "{\"account\":\"" + deposit.account() + "\",\"amount\":" + deposit.amount() + ",\"note\":\""
                        + deposit.note() + "\"}");
    }

    private Deposit deposit(int account) {
        int amount = ThreadLocalRandom.current().nextInt(1, AMOUNT_MAX);
        if (account < balances.length()) {
            balances.addAndGet(account, amount);
        }
        return new Deposit(name(account), amount, EntityNode.randomText(service.noteChars()));
    }

    private int anyAccount() {
        return ThreadLocalRandom.current().nextInt(service.accounts());
    }

    private static String name(int account) {
        return "account-" + (1_000_000_000L + account);
    }

    private static String newKey() {
        return PeerClient.newRequestKey().toString();
    }

    private static void inBulk(int count, IntFunction<CompletionStage<?>> request) {
        Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int n = 0; n < count; n++) {
            if (inFlight.size() == BULK_IN_FLIGHT) {
                inFlight.remove().join();
            }
            inFlight.add(request.apply(n).toCompletableFuture());
        }
        inFlight.forEach(CompletableFuture::join);
    }

    @Override
    public void close() throws IOException {
        if (http != null) {
            http.close();
        }
    }
}
