package io.murmuration.compatibility.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.testkit.PendingEffect;
import io.murmuration.testkit.StateMachineTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * No value that a caller can put into a command or query stops a sample's group, or makes its count negative. The test
 * kit applies the commands with the production code, and checks that the state and all actions survive encoding.
 */
@Tag("extended")
@Tag("cpu")
final class HostileValuesTest {
    private static final long SEED = 1;
    private static final int QUERIES_PER_TYPE = 10;

    /** After the longest delay of a timer. */
    private static final Duration LATER = Duration.ofDays(400_000);

    /** The machines whose numbers may be negative. The counter also wraps around. */
    private static final Set<String> SIGNED =
            Set.of("io.murmuration.examples.counter.Counter.machine", "io.murmuration.ServiceSamplesTest.dividing");

    /** Its timer schedules itself for ever. */
    private static final String RECURRING = "io.murmuration.testkit.RecipesTest.reports";

    @TestFactory
    Stream<DynamicTest> noCallerStopsASample() throws Exception {
        Map<String, StateMachine<?>> machines = SampleMachines.all();
        assertThat(machines.keySet()).containsAll(SIGNED);
        return machines.entrySet().stream()
                .map(each -> DynamicTest.dynamicTest(
                        each.getKey(),
                        new Search<>(
                                each.getValue(),
                                SIGNED.contains(each.getKey()),
                                each.getKey().equals(RECURRING) ? Duration.ofDays(3) : LATER)::run));
    }

    /** Tries each hostile request on the initial state, and on one that ordinary commands have filled. */
    private static final class Search<S> {
        private final StateMachine<S> machine;
        private final boolean signed;
        private final Duration later;
        private final HostileValues values = new HostileValues(SEED);
        private final List<Query<?>> queries = new ArrayList<>();
        private int applied;

        Search(StateMachine<S> machine, boolean signed, Duration later) {
            this.later = later;
            this.machine = machine;
            this.signed = signed;
        }

        void run() throws ReflectiveOperationException {
            // Only folds create the commands that they send to other shards.
            List<Class<?>> types = new ArrayList<>(machine.commands());
            types.removeAll(machine.options().effects());
            types.remove(Maintenance.class);
            StateMachineTestKit<S> empty = StateMachineTestKit.of(machine);
            StateMachineTestKit<S> filled = empty;
            for (Class<?> type : types) {
                if (values.ordinary(type).orElse(null) instanceof Command<?> command) {
                    filled = apply(filled, command);
                }
            }
            assertThat(applied).as("the ordinary commands that succeeded").isPositive();
            for (Class<?> type : machine.queries()) {
                for (int each = 0; each < QUERIES_PER_TYPE; each++) {
                    values.ordinary(type).ifPresent(query -> queries.add((Query<?>) query));
                }
                types.add(type);
            }
            List<Object> requests = new ArrayList<>();
            for (Class<?> type : types) {
                requests.addAll(values.hostile(type));
            }
            List<String> failures = new ArrayList<>();
            for (Object request : requests) {
                try {
                    send(empty, request);
                    send(filled, request);
                } catch (RuntimeException | AssertionError | OutOfMemoryError failure) {
                    failures.add((request + ": " + failure)
                            .replaceAll("x{20,}", "x...")
                            .replaceAll("\\p{C}", "?"));
                }
            }
            assertThat(failures).as("the failures with seed " + SEED).isEmpty();
        }

        /** Sends a command twice, so that sums overflow, fires its timers, and asks the ordinary queries. */
        private void send(StateMachineTestKit<S> kit, Object request) {
            if (request instanceof Command<?> command) {
                ask(delivered(apply(apply(kit, command), command).passing(later)), queries);
            } else {
                ask(kit, List.of((Query<?>) request));
            }
        }

        private StateMachineTestKit<S> apply(StateMachineTestKit<S> kit, Command<?> command) {
            StateMachineTestKit.Then<S, ?> then = kit.when(command);
            Object reply;
            try {
                then.thenSucceeded();
                applied++;
                reply = then.reply();
            } catch (AssertionError rejectedOrVoid) {
                return then.and();
            }
            check(reply);
            values.remember(reply);
            return then.and();
        }

        private StateMachineTestKit<S> delivered(StateMachineTestKit<S> start) {
            StateMachineTestKit<S> kit = start;
            while (!kit.effects().isEmpty()) {
                PendingEffect effect = kit.effects().get(0);
                kit = kit.whenDelivered(effect.key()).and();
                if (effect.value() instanceof Command<?> command) {
                    kit = apply(kit, command);
                }
            }
            return kit;
        }

        /** An exception fails only its query, but an {@code OutOfMemoryError} can also hit other threads. */
        private void ask(StateMachineTestKit<S> kit, List<Query<?>> asked) {
            S state = kit.whenTimePasses(Duration.ZERO).state();
            for (Query<?> query : asked) {
                Object answer;
                try {
                    answer = machine.answer(state, query);
                } catch (RuntimeException queryFailed) {
                    continue;
                }
                check(answer);
            }
        }

        private void check(Object reply) {
            if (!signed && reply instanceof Number number) {
                assertThat(number.longValue()).isNotNegative();
            }
        }
    }
}
