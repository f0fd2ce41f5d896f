package io.murmuration.chaos;

import io.murmuration.machine.Applied;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.history.AppliedLog;
import io.murmuration.testkit.history.History;
import io.murmuration.testkit.history.Model;
import io.murmuration.testkit.history.Operation;
import io.murmuration.testkit.history.Verdict;
import io.murmuration.testkit.history.WitnessChecker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Uses a state machine as its own sequential specification: every reply and every read must be what one copy gives that
 * folds the log from the start, and never restarts or loads a snapshot. A fold needs its entry's metadata, so this
 * model works only with {@link WitnessChecker} and the applied log.
 */
final class MachineModel<S> implements Model<S> {
    static final String ASK = "ask";
    static final String READ = "read";

    private final StateMachine<S> machine;
    private final Values values;
    private final IdentityHashMap<Operation, AppliedEntry> entries = new IdentityHashMap<>();
    private final IdentityHashMap<Operation, String> answers = new IdentityHashMap<>();

    MachineModel(StateMachine<S> machine, Values values) {
        this.machine = machine;
        this.values = values;
    }

    /** A history and the checker's verdict on it. */
    record Checked(History history, Verdict verdict) {}

    /** Checks the calls against the applied log, which is in index order. Call it once. */
    Checked check(List<Call> unordered, List<AppliedEntry> log) {
        List<Call> calls = unordered.stream()
                .sorted(Comparator.comparingLong(Call::callNanos))
                .toList();
        Attribution attribution = new Attribution(calls);
        AppliedLog applied = new AppliedLog();
        AppliedEntry[] firstEntries = new AppliedEntry[calls.size()];
        List<Operation> internal = new ArrayList<>();
        for (AppliedEntry entry : log) {
            int position = attribution.next(entry);
            if (position == Attribution.NO_CALL) {
                position = calls.size() + internal.size();
                String text = Values.shown(values.decode(entry.command()));
                Operation operation = Operation.unknown("group", ASK, "", text, Long.MIN_VALUE);
                internal.add(operation);
                entries.put(operation, entry);
            } else if (firstEntries[position] == null) {
                firstEntries[position] = entry;
            }
            applied.add(entry.meta().index(), position);
        }
        List<Operation> operations = new ArrayList<>();
        for (Call call : calls) {
            AppliedEntry entry = firstEntries[operations.size()];
            Operation operation =
                    call.operation(entry == null ? 0 : entry.meta().index());
            operations.add(operation);
            if (entry != null) {
                entries.put(operation, entry);
            }
            if (call.isAnswered()) {
                answers.put(operation, call.result());
            }
        }
        operations.addAll(internal);
        History history = new History(operations);
        return new Checked(history, WitnessChecker.check(history, this, applied));
    }

    @Override
    public S initial() {
        return machine.initial();
    }

    @Override
    public Optional<S> step(S state, Operation operation) {
        if (readsOnly(operation)) {
            return Optional.of(state).filter(read -> values.digestOfState(read).equals(answers.get(operation)));
        }
        AppliedEntry entry = entries.get(operation);
        if (entry == null) {
            return Optional.empty();
        }
        Applied<S, ?> applied;
        try {
            applied = machine.apply(state, values.decode(entry.command()), entry.meta());
        } catch (RuntimeException notOnTheReplicas) {
            return Optional.empty();
        }
        String result = values.digestOfResult(applied);
        boolean fits = result.equals(entry.result()) && result.equals(answers.getOrDefault(operation, result));
        return fits ? Optional.of(applied.state()) : Optional.empty();
    }

    @Override
    public String key(Operation operation) {
        return "state";
    }

    @Override
    public boolean readsOnly(Operation operation) {
        return operation.op().equals(READ);
    }
}
