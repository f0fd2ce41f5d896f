package io.murmuration.compatibility.consumer.programs;

import io.murmuration.testkit.StateMachineTestKit;
import io.murmuration.testkit.sim.SimulatedCluster;

/** The simulator and the test kit, without their optional dependencies. */
public final class TestkitProgram {
    private TestkitProgram() {}

    public static void main(String[] ports) {
        System.out.println(SimulatedCluster.of(Sum.machine()).seed(1).run((random, caller) -> new Sum.Add(1)));
        long sum = StateMachineTestKit.of(Sum.machine())
                .given(new Sum.Add(5))
                .when(new Sum.Add(7))
                .state();
        System.out.println("sum = " + sum);
    }
}
