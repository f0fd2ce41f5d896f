package com.example.counter;

import io.murmuration.Group;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;

// sample service begins
public final class Counter {
    public record Increment() implements Command<Long> {}

    static StateMachine<Long> machine() {
        return StateMachine.startingFrom(0L)
                .fold(Increment.class, (count, increment) -> count + 1) // the reply is the new state
                .covering(Increment.class);
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            var counter = node.start(Group.of("counter", machine()));
            HttpApi.of(node.system(), counter).command(Increment.class).bind();
        });
    }
}
// sample service ends
