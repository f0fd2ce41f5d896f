package io.murmuration.compatibility.release;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.JvmChild;

/** A member that also runs on 0.2.0. Each request adds one to its sum. */
final class QueriedNode {
    record Add() implements Command<Long> {}

    /** Throws at a sum of {@code failingAt}. */
    record Sum(long failingAt) implements Query<Long> {}

    private QueriedNode() {}

    static Group<Long> group() {
        return Group.of(
                "sum",
                StateMachine.startingFrom(0L)
                        .fold(Add.class, (sum, add) -> sum + 1)
                        .answering(Sum.class, (sum, query) -> {
                            if (sum == query.failingAt()) {
                                throw new IllegalStateException("The sum is " + sum + ".");
                            }
                            return sum;
                        })
                        .covering(Add.class, Sum.class));
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            Replica<Long> sum = node.start(group());
            JvmChild.serve(request -> sum.ask(new Add()).thenApply(String::valueOf));
            JvmChild.ready("");
        });
    }
}
