package io.murmuration.chaos;

import io.murmuration.chaos.ChaosResult.Outcome;
import io.murmuration.testkit.history.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects what a run has observed, and decides its outcome. Not thread-safe. */
final class Findings {
    final List<Injection> injections = new ArrayList<>();
    final List<Resources> samples = new ArrayList<>();
    List<Call> calls = List.of();

    private final List<String> violations = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final List<String> doubts = new ArrayList<>();
    private final List<String> checked = new ArrayList<>();

    void violated(String sentence) {
        violations.add(sentence);
    }

    /** The run itself went wrong, and not the group. */
    void failed(String sentence) {
        failures.add(sentence);
    }

    void checked(String sentence) {
        checked.add(sentence);
    }

    /** Judges the history, the faults and the resources, once they are complete. */
    void judge(Verdict verdict) {
        switch (verdict.kind()) {
            case VIOLATED -> violations.add(0, verdict.explanation());
            case UNDECIDED -> doubts.add(verdict.explanation());
            case LINEARIZABLE -> checked.add(0, "The history is linearizable. " + verdict.explanation());
        }
        if (calls.stream().noneMatch(call -> call.isAnswered() && call.isRead())
                || calls.stream().noneMatch(call -> call.isAnswered() && !call.isRead())) {
            doubts.add("The history has no answered command, or no answered read.");
        }
        long applied = injections.stream().filter(Injection::applied).count();
        (applied == 0 ? doubts : checked)
                .add(applied + " of " + injections.size() + " faults were applied and confirmed.");
        reportOutages();
        judgeGrowth();
    }

    private void reportOutages() {
        Map<ChaosFault, List<Outage>> byKind = new EnumMap<>(ChaosFault.class);
        injections.stream()
                .filter(fault -> fault.applied() && !fault.outages.isEmpty())
                .forEach(fault -> byKind.computeIfAbsent(fault.kind, kind -> new ArrayList<>())
                        .addAll(fault.outages));
        if (!byKind.isEmpty()) {
            checked("The longest outage per fault, for callers on running nodes:");
            byKind.forEach(
                    (kind, all) -> checked(String.format(Locale.ROOT, "  %-14s%s", kind.label(), Outage.longest(all))));
        }
    }

    private void judgeGrowth() {
        List<Growth> trends = Growth.of(samples);
        trends.stream()
                .filter(Growth::leaks)
                .forEach(leak -> violated("A resource keeps growing in process " + leak.process() + ": " + leak.trend()
                        + " (medians of its early, middle and late samples)."));
        Growth longest = trends.stream()
                .max(Comparator.comparingLong(Growth::spanMillis))
                .orElse(null);
        if (longest == null) {
            checked("Growth was not judged, because no process lived long enough. A run of "
                    + Schedule.LONG_RUN.toMinutes() + " minutes or more keeps one alive.");
        } else if (trends.stream().noneMatch(Growth::leaks)) {
            String values = trends.stream()
                    .filter(trend -> trend.process().equals(longest.process()))
                    .map(Growth::trend)
                    .collect(Collectors.joining("; "));
            checked(String.format(
                    Locale.ROOT,
                    "No resource grew. Early, middle and late in %.1f minutes of process %s: %s.",
                    longest.spanMillis() / 60_000.0,
                    longest.process(),
                    values));
        }
    }

    Outcome outcome() {
        if (!violations.isEmpty()) {
            return Outcome.VIOLATED;
        }
        if (!failures.isEmpty()) {
            return Outcome.SETUP_FAILED;
        }
        return doubts.isEmpty() && !checked.isEmpty() ? Outcome.PASSED : Outcome.INCONCLUSIVE;
    }

    String explanation() {
        List<String> problems = new ArrayList<>(violations);
        problems.addAll(failures);
        return String.join("\n", !problems.isEmpty() ? problems : !doubts.isEmpty() ? doubts : checked);
    }
}
