package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class PinnedOrdersTest {
    record Payroll(Set<String> paid) {
        Payroll {
            paid = Set.copyOf(paid);
        }
    }

    record Run(Map<String, Long> copied, Map<String, Long> sorted, Map<String, Long> kept) implements Command<Void> {
        Run {
            copied = Map.copyOf(copied);
            sorted = new TreeMap<>(sorted);
        }
    }

    @Test
    void theKitWarnsOnceOfEachCopyWhoseOrderItCannotChange() {
        Map<String, Long> wages = Map.of("A", 1L, "B", 2L);
        Run run = new Run(wages, wages, wages);
        StateMachine<Payroll> machine = StateMachine.startingFrom(new Payroll(Set.of()))
                .emitting(String.class)
                .on(
                        Run.class,
                        (payroll, command, meta) -> Applied.of(payroll)
                                .emit("bank", String.join(",", command.copied().keySet())))
                .covering(Run.class);
        List<String> warnings = new ArrayList<>();
        Logger log = Logger.getLogger(StateMachineTestKit.class.getName());
        log.setFilter(line -> warnings.add(line.getLevel() + " " + line.getMessage()));
        try {
            StateMachineTestKit.of(machine)
                    .withoutEncoding()
                    .given(run)
                    .when(run)
                    .thenSucceeded();
        } finally {
            log.setFilter(null);
        }

        assertThat(warnings)
                .satisfiesExactly(
                        line -> assertThat(line).contains("WARNING", "Payroll.paid"),
                        line -> assertThat(line).contains("WARNING", "Run.copied", "Map.copyOf", "TreeMap"));
    }
}
