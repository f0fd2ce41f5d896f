package io.murmuration.compatibility.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PlanTest {
    private final List<Plan> plans = Plan.allPairs(Lives.SEED, 1);

    @Test
    void theLivesHaveEveryOrderedPairOfOperationsOnce() {
        List<List<Operation>> pairs = new ArrayList<>();
        for (Plan plan : plans) {
            List<Operation> operations =
                    plan.steps().stream().map(Step::operation).toList();
            IntStream.range(1, operations.size()).forEach(at -> pairs.add(operations.subList(at - 1, at + 1)));
        }

        assertThat(pairs).doesNotHaveDuplicates().hasSize(Operation.values().length * Operation.values().length);
    }

    @Test
    void anyThreeConsecutiveSamplesHaveEveryLife() {
        for (int first = 0; first < plans.size(); first++) {
            assertThat(Plan.sample(plans, first)).doesNotHaveDuplicates().hasSizeLessThan(plans.size() / 2);
            assertThat(IntStream.range(first, first + 3).boxed())
                    .flatMap(number -> Plan.sample(plans, number))
                    .containsAll(plans);
        }
    }

    @ParameterizedTest
    @EnumSource
    void eachVariantRunsAfterWritesInTheLogAndInASnapshot(Operation operation) {
        for (Variant variant : operation.variants) {
            assertThat(plans)
                    .flatMap(Plan::steps)
                    .contains(Step.parse(variant.name() + ":LOG"), Step.parse(variant.name() + ":SNAPSHOT"));
        }
    }
}
