package io.murmuration.testkit;

import java.lang.reflect.RecordComponent;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns of a record whose constructor calls {@code Map.copyOf} or {@code Set.copyOf}. That restores this JVM's order
 * after {@link Reordered}, so the kit cannot tell whether a fold depends on it. Thread-safe.
 */
final class PinnedOrders {
    /** Not SLF4J, which is silent in a test without a logging backend. */
    private static final System.Logger LOG = System.getLogger(StateMachineTestKit.class.getName());

    /** Bounded by the application's records. */
    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    private PinnedOrders() {}

    static void warnOnce(RecordComponent component) {
        String name = component.getDeclaringRecord().getName() + "." + component.getName();
        if (REPORTED.add(name)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The constructor copies " + name + " as Map.copyOf or Set.copyOf does. Such a copy iterates"
                            + " in another order in each JVM, which this test cannot imitate."
                            + " If a fold depends on that order,"
                            + " replicas diverge and do not restart. Copy it into a TreeMap or TreeSet instead.");
        }
    }
}
