package io.murmuration.examples.bank.payments;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.murmuration.examples.bank.client.BankClient;
import io.murmuration.examples.bank.client.Call;
import io.murmuration.examples.bank.client.Reply;
import io.murmuration.examples.bank.ledger.Refusal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Executes the payments of a file concurrently. Each is retried with its id as the idempotency key until the bank
 * decides it, so none is executed twice, whatever fails in between.
 */
public final class Loader {
    /** Ends the retries of a payment long before later ones make the bank forget its id. */
    private static final int TIMEOUTS_MAX = 6;

    private final BankClient client;
    private final int inFlight;
    private final Duration deadline;
    private volatile boolean stopped;

    /** Counts the calls that the bank has decided. */
    private final AtomicLong decided = new AtomicLong();

    /**
     * Creates a loader.
     *
     * @param client the client that sends the payments
     * @param inFlight the number of concurrent payments
     * @param deadline how long a payment is retried while the bank decides no other
     */
    public Loader(BankClient client, int inFlight, Duration deadline) {
        this.client = client;
        this.inFlight = inFlight;
        this.deadline = deadline;
    }

    /** The outcome of a payment. */
    public enum Kind {
        /** It was executed. */
        ACCEPTED,
        /** The ledger refused it. */
        REFUSED,
        /** It had no effect: it timed out, or its id was used for another payment. */
        NOT_APPLIED,
        /** It timed out, and may have taken effect. */
        UNKNOWN
    }

    /**
     * The outcome of a row.
     *
     * @param row the row
     * @param kind the kind of outcome
     * @param index the log index at which it was decided; 0 if that is unknown
     * @param detail the code of the refusal, or the error
     * @param body the JSON of the response
     */
    public record Outcome(Row row, Kind kind, long index, String detail, JsonNode body) {}

    /** Receives the outcomes. It is called by several threads, one at a time. */
    public interface Listener {
        /**
         * A row was decided, or timed out.
         *
         * @param outcome its outcome
         */
        void decided(Outcome outcome);

        /**
         * A line is not a valid payment.
         *
         * @param bad what is wrong
         */
        void bad(Row.Bad bad);
    }

    /** Starts no more payments; those in flight run to completion. */
    public void stop() {
        stopped = true;
    }

    /**
     * Opens accounts.
     *
     * @param accounts their ids
     * @return how many could not be opened
     * @throws InterruptedException if the thread is interrupted
     */
    public int open(Collection<String> accounts) throws InterruptedException {
        return open(accounts, (account, reply) -> {});
    }

    /** Opens accounts, passes each reply on, one at a time, and returns how many could not be opened. */
    public int open(Collection<String> accounts, BiConsumer<String, JsonNode> opened) throws InterruptedException {
        Iterator<String> ids = accounts.iterator();
        List<String> failed = new ArrayList<>();
        parallel(() -> {
            String id = next(ids);
            if (id == null || stopped) {
                return false;
            }
            Reply reply = whileSlow(true, () -> client.send(Call.open(id), deadline));
            synchronized (failed) {
                if (reply instanceof Reply.Answered answered && answered.carriedOut()) {
                    opened.accept(id, answered.body());
                } else {
                    failed.add(id);
                }
            }
            // The other accounts would each wait as long.
            return reply instanceof Reply.Answered;
        });
        if (!failed.isEmpty()) {
            ids.forEachRemaining(failed::add);
        }
        return failed.size();
    }

    private static @Nullable String next(Iterator<String> ids) {
        synchronized (ids) {
            return ids.hasNext() ? ids.next() : null;
        }
    }

    /**
     * Executes the payments of a file, roughly in the order of its lines.
     *
     * @param file the file
     * @param skip the lines to skip because they were already decided
     * @param listener receives the outcome of each line
     * @throws IOException if the file cannot be read
     * @throws InterruptedException if the thread is interrupted
     */
    public void load(PaymentFile file, LongPredicate skip, Listener listener) throws IOException, InterruptedException {
        try (PaymentFile.Reader reader = file.read()) {
            parallel(() -> {
                Row row = next(reader, skip, listener);
                if (row == null) {
                    return false;
                }
                Outcome outcome = carryOut(row);
                synchronized (listener) {
                    listener.decided(outcome);
                }
                return true;
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private @Nullable Row next(PaymentFile.Reader reader, LongPredicate skip, Listener listener) {
        synchronized (reader) {
            try {
                while (!stopped) {
                    Row.Parsed parsed = reader.next();
                    if (parsed == null) {
                        return null;
                    }
                    if (parsed instanceof Row.Good good && !skip.test(good.row().line())) {
                        return good.row();
                    }
                    if (parsed instanceof Row.Bad bad) {
                        synchronized (listener) {
                            listener.bad(bad);
                        }
                    }
                }
                return null;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Executes one payment.
     *
     * @param row the payment
     * @return its outcome
     * @throws InterruptedException if the thread is interrupted
     */
    public Outcome carryOut(Row row) throws InterruptedException {
        Reply reply = whileSlow(false, () -> client.sendAndSettle(Call.payment(row), deadline));
        if (reply instanceof Reply.Answered answered) {
            if (answered.code().equals(Refusal.IDEMPOTENCY_CONFLICT.code())) {
                String why = "the id " + row.id() + " was used for another payment";
                return new Outcome(row, Kind.NOT_APPLIED, answered.index(), why, answered.body());
            }
            return new Outcome(
                    row,
                    answered.carriedOut() ? Kind.ACCEPTED : Kind.REFUSED,
                    answered.index(),
                    answered.carriedOut() ? "" : answered.code(),
                    answered.body());
        }
        JsonNode nothing = MissingNode.getInstance();
        return reply instanceof Reply.NotApplied notApplied
                ? new Outcome(row, Kind.NOT_APPLIED, 0, notApplied.why(), nothing)
                : new Outcome(row, Kind.UNKNOWN, 0, ((Reply.Unknown) reply).why(), nothing);
    }

    private interface Attempt {
        Reply send() throws InterruptedException;
    }

    /**
     * Repeats a call that has timed out if others were decided meanwhile, because the bank is then slow but not down.
     * An account is safe to open at any time, so that ends only after several timeouts without progress.
     */
    private Reply whileSlow(boolean opens, Attempt attempt) throws InterruptedException {
        Reply failure = null;
        int timeouts = 0;
        while (true) {
            long before = decided.get();
            Reply reply = attempt.send();
            if (reply instanceof Reply.Answered) {
                decided.incrementAndGet();
                return reply;
            }
            // A later refusal does not show that an earlier attempt had no effect.
            failure = failure instanceof Reply.Unknown ? failure : reply;
            boolean progressed = decided.get() != before;
            timeouts = opens && progressed ? 0 : timeouts + 1;
            if (stopped || timeouts == TIMEOUTS_MAX || (!opens && !progressed)) {
                return failure;
            }
        }
    }

    /** One step of a worker; false when there is nothing left. */
    private interface Step {
        boolean go() throws InterruptedException;
    }

    private void parallel(Step step) throws InterruptedException {
        ExecutorService workers = Executors.newFixedThreadPool(inFlight, task -> {
            Thread thread = new Thread(task, "bank-load");
            thread.setDaemon(true);
            return thread;
        });
        try {
            List<Future<Boolean>> ends = new ArrayList<>();
            for (int i = 0; i < inFlight; i++) {
                ends.add(workers.submit(() -> {
                    boolean more = step.go();
                    while (more) {
                        more = step.go();
                    }
                    return true;
                }));
            }
            for (Future<Boolean> end : ends) {
                end.get();
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UncheckedIOException io) {
                throw io;
            }
            throw new IllegalStateException("A payment could not be sent.", e.getCause());
        } finally {
            workers.shutdownNow();
        }
    }
}
