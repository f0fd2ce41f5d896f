package io.murmuration.benchmarks.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.benchmarks.soak.SoakMachine.Account;
import io.murmuration.benchmarks.soak.SoakMachine.Deposit;
import io.murmuration.benchmarks.soak.SoakMachine.Kind;
import io.murmuration.benchmarks.soak.SoakMachine.Receipt;
import io.murmuration.machine.Page;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the soak's client and model against a service in a map, which misbehaves on request. */
final class SoakVerdictTest {
    private static final int ACCOUNTS = 50;

    private final SoakVerdict verdict = new SoakVerdict();
    private final SoakModel model = new SoakModel(ACCOUNTS, 1, verdict);
    private final SoakClient client = new SoakClient(this::ask, model, verdict, Duration.ofMinutes(1));
    private final Map<String, Account> accounts = new TreeMap<>();
    private final Map<String, Receipt> replies = new HashMap<>();
    private final Queue<Fault> faults = new ArrayDeque<>();
    private final Set<Thread> callers = ConcurrentHashMap.newKeySet();
    private long index;

    enum Fault {
        NONE,
        LOSE,
        DOUBLE,
        REFUSE,
        REFUSE_BUT_APPLY,
        UNKNOWN_AND_APPLIED,
        UNKNOWN_AND_LOST
    }

    @BeforeEach
    void runACorrectLoad() {
        for (int slot = 0; slot < ACCOUNTS; slot++) {
            client.sendUntilApplied(model.create(slot)).toCompletableFuture().join();
        }
        offer(1_998);
    }

    @Test
    void passesACorrectService() {
        client.kept().forEach(client::repeat);

        assertThat(problems()).isEmpty();
        assertThat(Kind.values()).allMatch(kind -> model.appliedOf(kind) > 50);
        assertThat(model.accounts()).isEqualTo(accounts.size());
    }

    @Test
    void repeatsEachKeptCommandOnceWhenItIsOldEnough() {
        SoakClient.Acknowledged oldest = client.kept().get(0);
        replies.remove(oldest.call().key());
        client.repeatDueBefore(oldest.dueNanos());
        assertThat(problems()).isEmpty();

        client.repeatDueBefore(System.nanoTime() + 1);

        assertThat(client.repeated()).isEqualTo(1_998);
        assertThat(client.kept()).isEmpty();
        assertThat(problems()).startsWith("Early key did not deduplicate");
    }

    @ParameterizedTest
    @CsvSource({
        "LOSE, PLAIN, Wrong total",
        "DOUBLE, PLAIN, Wrong total",
        "REFUSE_BUT_APPLY, PLAIN, Wrong total",
        "LOSE, DELETE, Unexpected account",
        "LOSE, REMIND, did not fire exactly once",
        "DOUBLE, REMIND, did not fire exactly once"
    })
    void failsForOneWrongCommandThatNoReplyShows(Fault fault, Kind kind, String problem) {
        sendWith(fault, kind);

        assertThat(problems()).contains(problem);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOSE", "DOUBLE"})
    void failsForAWrongReply(Fault fault) {
        sendWith(fault, Kind.PLAIN);
        offer(1_000);

        assertThat(problems()).contains("Wrong reply");
    }

    @Test
    void failsForALostAccount() {
        accounts.remove(accounts.keySet().iterator().next());

        assertThat(problems()).startsWith("Missing account");
    }

    @Test
    void failsForAForgottenKey() {
        replies.remove(client.kept().get(0).call().key());
        client.kept().forEach(client::repeat);

        assertThat(problems()).startsWith("Early key did not deduplicate");
    }

    @ParameterizedTest
    @EnumSource(names = {"REFUSE", "UNKNOWN_AND_APPLIED", "UNKNOWN_AND_LOST"})
    void theModelSurvivesFailuresButOneInAThousandIsTooMany(Fault fault) {
        faults.add(fault);
        offer(1);
        assertThat(problems()).isEmpty();

        faults.add(fault);
        offer(1);
        assertThat(problems()).startsWith("2 of 2,000 commands failed");
    }

    @Test
    void aRefusedRetryLeavesTheOutcomeUnknown() {
        faults.addAll(List.of(Fault.UNKNOWN_AND_APPLIED, Fault.REFUSE));
        offer(1);
        await().atMost(Duration.ofSeconds(30)).until(client::isSettled);

        assertThat(problems()).isEmpty();
    }

    @Test
    void retriesShareOneThread() {
        faults.addAll(List.of(Fault.UNKNOWN_AND_LOST, Fault.REFUSE, Fault.REFUSE, Fault.REFUSE));
        offer(1);
        await().atMost(Duration.ofSeconds(30)).until(client::isSettled);

        callers.remove(Thread.currentThread());
        assertThat(callers).hasSize(1);
    }

    @Test
    void aCommandThatCannotBeSentInTimeHasFailed() {
        long due = System.nanoTime() - Duration.ofMinutes(2).toNanos();
        client.offer(due, false);
        client.offer(due, false);

        assertThat(problems()).startsWith("2 of 2,000 commands failed");
    }

    private void offer(int commands) {
        for (int i = 0; i < commands; i++) {
            client.offer(System.nanoTime(), true);
        }
    }

    private void sendWith(Fault fault, Kind kind) {
        SoakModel.Call call = model.next();
        for (; call.deposit().kind() != kind; call = model.next()) {
            model.notApplied(call);
        }
        faults.add(fault);
        var _ = client.send(call);
    }

    private String problems() {
        assertThat(client.isSettled()).isTrue();
        model.compare(accounts.entrySet().stream()
                .map(each -> new Page.Entry<>(each.getKey(), each.getValue()))
                .iterator());
        assertThat(verdict.exitCode()).isEqualTo(verdict.problems().isEmpty() ? 0 : 1);
        return String.join("\n", verdict.problems());
    }

    private CompletionStage<Receipt> ask(String key, Deposit deposit) {
        callers.add(Thread.currentThread());
        Fault fault = Objects.requireNonNullElse(faults.poll(), Fault.NONE);
        Receipt receipt = replies.getOrDefault(key, new Receipt(after(deposit).total(), ++index));
        int applications = switch (fault) {
            case LOSE, REFUSE, UNKNOWN_AND_LOST -> 0;
            case DOUBLE -> 2;
            default -> replies.containsKey(key) ? 0 : 1;
        };
        for (int i = 0; i < applications; i++) {
            replies.put(key, receipt);
            accounts.put(deposit.account(), after(deposit));
            if (deposit.kind() == Kind.DELETE) {
                accounts.remove(deposit.account());
            }
        }
        return switch (fault) {
            case REFUSE, REFUSE_BUT_APPLY ->
                CompletableFuture.failedFuture(new NotAppliedException.Closed("Stopping."));
            case UNKNOWN_AND_APPLIED, UNKNOWN_AND_LOST ->
                CompletableFuture.failedFuture(new OutcomeUnknownException("No reply."));
            default -> CompletableFuture.completedFuture(receipt);
        };
    }

    private Account after(Deposit deposit) {
        Account before = accounts.getOrDefault(deposit.account(), new Account(0, 0, ""));
        long reminder = deposit.kind() == Kind.REMIND ? deposit.amount() : 0;
        return new Account(before.total() + deposit.amount(), before.reminded() + reminder, "");
    }
}
