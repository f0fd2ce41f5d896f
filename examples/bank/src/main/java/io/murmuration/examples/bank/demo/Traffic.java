package io.murmuration.examples.bank.demo;

import io.murmuration.examples.bank.client.BankClient;
import io.murmuration.examples.bank.client.Call;
import io.murmuration.examples.bank.client.Reply;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.payments.Generator;
import io.murmuration.examples.bank.payments.Loader;
import io.murmuration.examples.bank.payments.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The load of the sharded demo. Every account has ample money, so no outcome depends on the order of the payments, and
 * the model predicts each. Thread-safe.
 */
final class Traffic implements AutoCloseable {
    /** Has the largest possible balance, so transfers to it are refunded. */
    private static final String FULL = "full";

    /** Is never opened, so transfers to it are refunded. */
    private static final String MISSING = "missing";

    private static final List<String> CUSTOMERS =
            IntStream.rangeClosed(1, 100).mapToObj(i -> "customer-" + i).toList();
    private static final long AMPLE = 1_000_000_000_000L;
    private static final int WORKERS = 4;
    private static final long PAUSE_MILLIS = 150;
    private static final Duration ATTEMPTS_WITHIN = Duration.ofSeconds(10);
    private static final Duration ANSWER_WITHIN = Duration.ofMinutes(2);

    private final BankClient client;
    private final List<String> accounts =
            Stream.concat(CUSTOMERS.stream(), Stream.of(FULL)).toList();
    private final Model model = new Model(accounts);
    private final Random random = new Random(Generator.SEED);
    private final Queue<Row> sent = new ConcurrentLinkedQueue<>();
    private final Map<String, String> states = new ConcurrentHashMap<>();
    private final Map<String, Long> indices = new ConcurrentHashMap<>();
    private final ExecutorService workers = Executors.newFixedThreadPool(WORKERS);
    private final List<Future<?>> running = new ArrayList<>();
    private volatile boolean stopped;
    private int lastNumber;

    Traffic(BankClient client) {
        this.client = client;
    }

    Model model() {
        return model;
    }

    /** Returns the number of payments that the bank has answered. */
    int answered() {
        return states.size();
    }

    /** Opens and funds the accounts, and returns their number. */
    int openAccounts() throws InterruptedException {
        int notOpened = new Loader(client, WORKERS, ANSWER_WITHIN).open(accounts);
        if (notOpened > 0) {
            throw new FleetException(notOpened + " accounts could not be opened.");
        }
        inParallel(
                accounts,
                account -> send(next(null, account, account.equals(FULL) ? Long.MAX_VALUE : AMPLE), ANSWER_WITHIN));
        return accounts.size();
    }

    void start() {
        for (int i = 0; i < WORKERS; i++) {
            running.add(workers.submit(() -> {
                while (!stopped) {
                    Row row = randomPayment();
                    send(row, ATTEMPTS_WITHIN);
                    if (row.line() % 10 == 0) {
                        // As if the answer had been lost.
                        send(row, ATTEMPTS_WITHIN);
                    }
                    Thread.sleep(PAUSE_MILLIS);
                }
                return true;
            }));
        }
    }

    /** Ends the load, repeats the payments that got no answer under their ids, and returns their number. */
    int stop() throws InterruptedException {
        stopped = true;
        join(running);
        List<Row> open =
                sent.stream().filter(row -> !states.containsKey(row.id())).toList();
        inParallel(open, row -> send(row, ANSWER_WITHIN));
        return open.size();
    }

    /** Sends transfers, of which every fifth will be refunded. */
    void transfer(int count) throws InterruptedException {
        inParallel(IntStream.range(0, count).boxed().toList(), i -> {
            String to = i % 10 == 0 ? MISSING : i % 10 == 5 ? FULL : customer(i + 1);
            send(next(customer(i), to, 1_000L + i), ANSWER_WITHIN);
        });
    }

    /** Returns the state of each payment by its id. It asks the bank for every transfer that was pending. */
    Map<String, String> states() throws InterruptedException {
        inParallel(
                sent.stream()
                        .filter(row -> "pending".equals(states.get(row.id())))
                        .toList(),
                row -> {
                    Call call = Call.transferState(Objects.requireNonNull(row.from()), row.id());
                    Reply reply = client.send(call, ANSWER_WITHIN);
                    if (!(reply instanceof Reply.Answered found)) {
                        throw new FleetException(
                                "The state of payment " + row.id() + " cannot be read: " + reply + ".");
                    }
                    states.put(row.id(), found.state().isEmpty() ? "lost" : found.state());
                });
        return Map.copyOf(states);
    }

    private synchronized Row randomPayment() {
        int one = random.nextInt(CUSTOMERS.size());
        long cents = 1L + random.nextInt(10_000);
        return switch (random.nextInt(20)) {
            case 0, 1 -> next(null, customer(one), cents);
            case 2 -> next(customer(one), null, cents);
            case 3 -> next(customer(one), customer(one + 1), 2 * AMPLE);
            case 4 -> next(customer(one), MISSING, cents);
            case 5 -> next(customer(one), FULL, cents);
            default -> next(customer(one), customer(one + 1 + random.nextInt(CUSTOMERS.size() - 1)), cents);
        };
    }

    private static String customer(int number) {
        return CUSTOMERS.get(number % CUSTOMERS.size());
    }

    private synchronized Row next(@Nullable String from, @Nullable String to, long cents) {
        lastNumber++;
        Row row = new Row(lastNumber, "p" + lastNumber, from, to, cents);
        model.send(row);
        sent.add(row);
        return row;
    }

    private void send(Row row, Duration timeout) throws InterruptedException {
        if (client.send(Call.payment(row), timeout) instanceof Reply.Answered answer) {
            if (indices.computeIfAbsent(row.id(), id -> answer.index()) != answer.index()) {
                states.put(row.id(), "decided twice");
            }
            boolean transfer = !answer.state().isEmpty();
            states.putIfAbsent(row.id(), transfer ? answer.state() : answer.carriedOut() ? "completed" : "refused");
        }
    }

    private interface Task<T> {
        void run(T item) throws InterruptedException;
    }

    private <T> void inParallel(List<T> items, Task<T> task) throws InterruptedException {
        join(items.stream()
                .<Future<?>>map(item -> workers.submit(() -> {
                    task.run(item);
                    return true;
                }))
                .toList());
    }

    private static void join(List<Future<?>> tasks) throws InterruptedException {
        try {
            for (Future<?> task : tasks) {
                task.get();
            }
        } catch (ExecutionException e) {
            throw new FleetException("The load failed: " + e.getCause());
        }
    }

    @Override
    public void close() {
        workers.shutdownNow();
    }
}
