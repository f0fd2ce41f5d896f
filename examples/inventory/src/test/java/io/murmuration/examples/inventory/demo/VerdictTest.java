package io.murmuration.examples.inventory.demo;

import static io.murmuration.examples.inventory.demo.Evidence.Kind.CONFIRM;
import static io.murmuration.examples.inventory.demo.Evidence.Kind.EXPIRE;
import static io.murmuration.examples.inventory.demo.Evidence.Kind.RESERVE;
import static io.murmuration.examples.inventory.demo.Evidence.Kind.SHIPPED;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.examples.inventory.demo.Evidence.Answer;
import io.murmuration.examples.inventory.demo.Evidence.Attempt;
import io.murmuration.examples.inventory.demo.Evidence.Entry;
import io.murmuration.examples.inventory.demo.Evidence.Fault;
import io.murmuration.examples.inventory.demo.Evidence.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each test alters the evidence of a correct run, in which "a" expires and "b" ships across a fault at 500 ms. */
final class VerdictTest {
    private final List<Answer> answers = new ArrayList<>(List.of(
            new Answer("k1", RESERVE, "a", true),
            new Answer("k2", RESERVE, "b", true),
            new Answer("k3", CONFIRM, "b", true),
            new Answer("k4", CONFIRM, "a", false),
            new Answer("k1", RESERVE, "a", true)));
    private final List<Entry> log = new ArrayList<>(List.of(
            entry(RESERVE, "a", true, 100),
            entry(RESERVE, "b", true, 200),
            entry(CONFIRM, "b", true, 300),
            entry(SHIPPED, "b", true, 900),
            entry(EXPIRE, "a", true, 1_100),
            entry(CONFIRM, "a", false, 1_200)));
    private final List<Attempt> attempts = new ArrayList<>(List.of(
            new Attempt("e1", "b", 2, false, 400),
            new Attempt("e1", "b", 2, true, 700),
            new Attempt("e1", "b", 2, true, 800)));
    private final List<String> printed = new ArrayList<>();
    private List<Entry> otherLog = log;
    private Fault fault = new Fault("the fault", 500, 2_000);
    private long available = 8;

    @Test
    void acceptsRepeatedDeliveriesAndALateConfirmation() {
        assertThat(verdict().violations()).isEmpty();
        assertThat(Demo.report(verdict(), printed::add)).isTrue();
    }

    @Test
    void findsADoubledReservationEvenIfItExpiredWithoutATrace() {
        log.add(entry(RESERVE, "c", true, 150));
        log.add(entry(EXPIRE, "c", true, 1_150));
        assertViolation("Reservation c belongs to 0 keys");
    }

    @Test
    void findsAKeyWithTwoAnswers() {
        log.add(entry(RESERVE, "c", true, 150));
        log.add(entry(EXPIRE, "c", true, 1_150));
        answers.add(new Answer("k1", RESERVE, "c", true));
        assertViolation("The key k1 got different answers");
    }

    @Test
    void findsTwoKeysWithOneReservation() {
        answers.add(new Answer("k5", RESERVE, "a", true));
        assertViolation("Reservation a belongs to 2 keys");
    }

    @Test
    void findsALostReservation() {
        answers.add(new Answer("k5", RESERVE, "c", true));
        assertViolation("but the nodes applied []");
    }

    @Test
    void findsAConfirmationThatWasAppliedTwice() {
        log.add(entry(CONFIRM, "b", false, 350));
        assertViolation("The client got Answer[key=k3");
    }

    @Test
    void findsAnAcknowledgedConfirmationThatTheFoldRejected() {
        answers.set(3, new Answer("k4", CONFIRM, "a", true));
        assertViolation("The client got Answer[key=k4");
    }

    @Test
    void findsASecondExpiryThatTheFoldRejected() {
        log.add(entry(EXPIRE, "a", false, 1_300));
        assertViolation("Unconfirmed reservation a expired 2 times");
    }

    @Test
    void findsAMissingExpiry() {
        log.removeIf(entry -> entry.kind() == EXPIRE);
        assertViolation("Unconfirmed reservation a expired 0 times");
    }

    @Test
    void findsAnEarlyExpiry() {
        log.set(4, entry(EXPIRE, "a", true, 1_099));
        assertViolation("expired 1 ms early");
    }

    @Test
    void findsACancelledTimerThatFired() {
        log.add(entry(EXPIRE, "b", false, 1_300));
        assertViolation("Confirmed reservation b expired 1 times");
    }

    @Test
    void findsAConfirmationThatNeverArrived() {
        attempts.removeIf(Attempt::accepted);
        assertViolation("Confirmed reservation b never arrived");
    }

    @Test
    void findsAResultThatWasAppliedTwice() {
        log.add(entry(SHIPPED, "b", true, 950));
        assertViolation("marked as shipped 2 times");
    }

    @Test
    void findsAnEffectIdThatChanged() {
        attempts.set(0, new Attempt("e2", "b", 2, false, 400));
        assertViolation("Reservation b had several effect ids");
    }

    @Test
    void findsAnEffectIdThatWasReused() {
        attempts.add(new Attempt("e1", "a", 2, false, 900));
        assertViolation("The effect id e1 was reused");
    }

    @Test
    void findsADeliveryWithoutAConfirmation() {
        attempts.add(new Attempt("e2", "a", 2, false, 900));
        assertViolation("Reservation a reached the warehouse without a confirmation");
    }

    @Test
    void findsMissingStock() {
        available = 7;
        assertViolation("The stock is not conserved: 10 restocked, 2 shipped, 7 available");
    }

    @Test
    void findsNodesThatDisagree() {
        otherLog = log.subList(0, 5);
        assertViolation("The nodes applied different commands");
    }

    @Test
    void refusesAFaultWithoutAPendingTimer() {
        fault = new Fault("the fault", 1_150, 2_000);
        assertViolation("No reservation expired across the fault");
    }

    @Test
    void refusesAFaultThatSparedTheLeader() {
        log.set(4, new Entry(EXPIRE, "a", true, 0, 0, 1, 1_100, 1_100));
        assertViolation("No reservation expired across the fault");
    }

    @Test
    void refusesAFaultWithoutAnUndeliveredEffect() {
        attempts.set(0, new Attempt("e1", "b", 2, true, 400));
        assertViolation("No confirmation was delivered across the fault");
    }

    private void assertViolation(String text) {
        assertThat(Demo.report(verdict(), printed::add)).isFalse();
        assertThat(printed)
                .anyMatch(line -> line.startsWith("FAILED: ") && line.contains(text))
                .noneMatch(line -> line.startsWith("OK"));
    }

    private Verdict verdict() {
        return new Verdict(new Evidence(answers, List.of(log, otherLog), attempts, List.of(fault), 10, available));
    }

    private static Entry entry(Kind kind, String reservation, boolean accepted, long millis) {
        return new Entry(kind, reservation, accepted, 2, 1_000, millis < 500 ? 1 : 2, millis, millis);
    }
}
