package io.murmuration.testkit.sim;

import io.murmuration.AttemptLimit;
import io.murmuration.Delivery;
import io.murmuration.EffectHandler;
import io.murmuration.testkit.sim.model.StateInvariant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Tracks which of the application's checks one run has not called. Not thread-safe. */
final class UnevaluatedChecks {
    private final Set<String> pending = new TreeSet<>();

    enum Kind {
        ALWAYS("always", "no command was applied. Raise lasting, or allow fewer faults."),
        AT_END(
                "atEnd",
                "a shard was recovered alone and lost sent commands. Run more seeds, or leave LOST_MAJORITY,"
                        + " RESTORE_FROM_COPY and RESTORE_BACKUP out of the faults."),
        HANDLER("handling", "no such effect was delivered. Let the workload cause one, or remove the handler.");

        private final String method;
        private final String why;

        Kind(String method, String why) {
            this.method = method;
            this.why = why;
        }
    }

    List<StateInvariant> tracking(Kind kind, List<StateInvariant> checks) {
        return checks.stream()
                .map(check -> {
                    String line = add(kind, '"' + check.what() + '"');
                    return new StateInvariant(check.what(), state -> {
                        pending.remove(line);
                        return check.holds().test(state);
                    });
                })
                .toList();
    }

    /** A test's handler may hold assertions. Those of the {@code production} effects belong to the service. */
    Map<Class<?>, EffectHandler<?>> tracking(Map<Class<?>, EffectHandler<?>> handlers, Set<Class<?>> production) {
        Map<Class<?>, EffectHandler<?>> tracked = new LinkedHashMap<>(handlers);
        tracked.replaceAll((type, handler) ->
                production.contains(type) ? handler : noting(add(Kind.HANDLER, type.getName()), handler));
        return tracked;
    }

    private <E> EffectHandler<E> noting(String line, EffectHandler<E> handler) {
        return new EffectHandler<>() {
            @Override
            public CompletionStage<?> handle(E effect, Delivery delivery) throws Exception {
                pending.remove(line);
                return handler.handle(effect, delivery);
            }

            @Override
            public Optional<AttemptLimit<E>> attemptLimit() {
                return handler.attemptLimit();
            }
        };
    }

    private String add(Kind kind, String name) {
        String line = kind.method + "(" + name + ") was never evaluated, because " + kind.why;
        pending.add(line);
        return line;
    }

    List<String> lines() {
        return List.copyOf(pending);
    }

    /** The failure of a range of seeds, whose total still has such checks. */
    static Violation violation(long from, long to, Report total) {
        return new Violation(
                "UNEVALUATED",
                "In the seeds " + from + " to " + to + ":"
                        + total.unevaluatedChecks().stream()
                                .map(line -> System.lineSeparator() + "    " + line)
                                .collect(Collectors.joining()));
    }
}
