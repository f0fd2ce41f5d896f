package io.murmuration.examples.inventory.demo;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;

import io.murmuration.examples.inventory.demo.Evidence.Answer;
import io.murmuration.examples.inventory.demo.Evidence.Attempt;
import io.murmuration.examples.inventory.demo.Evidence.Entry;
import io.murmuration.examples.inventory.demo.Evidence.Fault;
import io.murmuration.examples.inventory.demo.Evidence.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Checks the evidence. It counts applications, because the final state could hide a duplicate. */
final class Verdict {
    private final Evidence evidence;
    private final List<Entry> log;
    private final List<String> violations = new ArrayList<>();

    Verdict(Evidence evidence) {
        this.evidence = evidence;
        this.log = evidence.logs().get(0);
        require(Set.copyOf(evidence.logs()).size() == 1, "The nodes applied different commands.");
        checkAnswers();
        all(Kind.RESERVE).forEach(this::checkReservation);
        checkAttempts();
        require(
                evidence.available() + shippedUnits() == evidence.restocked(),
                "The stock is not conserved: " + stock() + ".");
        for (Fault fault : evidence.faults()) {
            require(expiredAcross(fault) > 0, "No reservation expired across " + fault.name() + ".");
            require(deliveredAcross(fault) > 0, "No confirmation was delivered across " + fault.name() + ".");
        }
    }

    /** Empty if every guarantee held, and every fault put it to the test. */
    List<String> violations() {
        return List.copyOf(violations);
    }

    List<String> account() {
        List<String> lines = new ArrayList<>();
        List<Entry> confirmations = all(Kind.CONFIRM);
        long confirmed = confirmations.stream().filter(Entry::accepted).count();
        lines.add("Reservations:  " + all(Kind.RESERVE).size() + " applied, for "
                + evidence.answers().stream()
                        .filter(answer -> answer.kind() == Kind.RESERVE)
                        .count()
                + " answered requests including repeats");
        lines.add("Expired:       " + all(Kind.EXPIRE).size());
        lines.add(
                "Confirmed:     " + confirmed + ", and " + (confirmations.size() - confirmed) + " refused as too late");
        lines.add("Shipped:       " + all(Kind.SHIPPED).size() + ", after "
                + evidence.attempts().size() + " webhook calls, of which "
                + evidence.attempts().stream().filter(call -> !call.accepted()).count() + " failed");
        lines.add("Stock:         " + stock());
        for (Fault fault : evidence.faults()) {
            lines.add("Pending across " + fault.name() + ": " + expiredAcross(fault) + " expired, "
                    + deliveredAcross(fault) + " delivered");
        }
        return lines;
    }

    private void checkAnswers() {
        evidence.answers().stream()
                .collect(groupingBy(Answer::key, toSet()))
                .forEach((key, answers) ->
                        require(answers.size() == 1, "The key " + key + " got different answers: " + answers + "."));
        for (Answer answer : Set.copyOf(evidence.answers())) {
            List<Entry> applied = entries(answer.kind(), answer.reservation());
            require(
                    applied.size() == 1 && applied.get(0).accepted() == answer.accepted(),
                    "The client got " + answer + ", but the nodes applied " + applied + ".");
        }
    }

    private void checkReservation(Entry reserve) {
        String id = reserve.reservation();
        // The client retries each key until it has an answer. A doubled reservation is one that no key accounts for.
        long keys = evidence.answers().stream()
                .filter(answer ->
                        answer.kind() == Kind.RESERVE && answer.reservation().equals(id))
                .distinct()
                .count();
        require(keys == 1, "Reservation " + id + " belongs to " + keys + " keys: it was doubled or shared.");

        boolean confirmed = isConfirmed(id);
        String subject = (confirmed ? "Confirmed" : "Unconfirmed") + " reservation " + id;
        List<Entry> expiries = entries(Kind.EXPIRE, id);
        require(expiries.size() == (confirmed ? 0 : 1), subject + " expired " + expiries.size() + " times.");
        for (Entry expiry : expiries) {
            long early = reserve.elapsedMillis() + reserve.holdMillis() - expiry.elapsedMillis();
            require(early <= 0, subject + " expired " + early + " ms early.");
        }
        int results = entries(Kind.SHIPPED, id).size();
        require(results == (confirmed ? 1 : 0), subject + " was marked as shipped " + results + " times.");
        boolean arrived =
                attempts(id).stream().anyMatch(call -> call.accepted() && call.quantity() == reserve.quantity());
        require(arrived || !confirmed, subject + " never arrived at the warehouse.");
    }

    /** The warehouse can deduplicate only if effect ids and confirmations correspond one to one. */
    private void checkAttempts() {
        evidence.attempts().stream()
                .collect(groupingBy(Attempt::reservation, mapping(Attempt::effectId, toSet())))
                .forEach((id, effects) -> {
                    require(isConfirmed(id), "Reservation " + id + " reached the warehouse without a confirmation.");
                    require(effects.size() == 1, "Reservation " + id + " had several effect ids: " + effects + ".");
                });
        evidence.attempts().stream()
                .collect(groupingBy(Attempt::effectId, mapping(Attempt::reservation, toSet())))
                .forEach((effect, ids) ->
                        require(ids.size() == 1, "The effect id " + effect + " was reused for " + ids + "."));
    }

    /** Counts the timers that one leader set before the fault, and a later one fired. */
    private long expiredAcross(Fault fault) {
        return all(Kind.RESERVE).stream()
                .filter(reserve -> entries(Kind.EXPIRE, reserve.reservation()).stream()
                        .anyMatch(expiry -> expiry.term() > reserve.term()
                                && fault.separates(reserve.timeMillis(), expiry.timeMillis())))
                .count();
    }

    /** Counts the confirmations from before the fault that the warehouse first accepted after it. */
    private long deliveredAcross(Fault fault) {
        return all(Kind.CONFIRM).stream()
                .filter(confirm -> attempts(confirm.reservation()).stream()
                        .filter(Attempt::accepted)
                        .limit(1)
                        .anyMatch(first -> fault.separates(confirm.timeMillis(), first.timeMillis())))
                .count();
    }

    /** What the warehouse ships if it deduplicates by effect id. */
    private long shippedUnits() {
        return evidence.attempts().stream()
                .filter(Attempt::accepted)
                .collect(groupingBy(Attempt::effectId))
                .values()
                .stream()
                .mapToLong(calls -> calls.get(0).quantity())
                .sum();
    }

    private String stock() {
        return evidence.restocked() + " restocked, " + shippedUnits() + " shipped, " + evidence.available()
                + " available";
    }

    private boolean isConfirmed(String id) {
        return entries(Kind.CONFIRM, id).stream().anyMatch(Entry::accepted);
    }

    private List<Entry> all(Kind kind) {
        return log.stream().filter(entry -> entry.kind() == kind).toList();
    }

    private List<Entry> entries(Kind kind, String id) {
        return all(kind).stream()
                .filter(entry -> entry.reservation().equals(id))
                .toList();
    }

    private List<Attempt> attempts(String id) {
        return evidence.attempts().stream()
                .filter(call -> call.reservation().equals(id))
                .toList();
    }

    private void require(boolean holds, String violation) {
        if (!holds) {
            violations.add(violation);
        }
    }
}
