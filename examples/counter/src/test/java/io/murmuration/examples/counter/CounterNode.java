package io.murmuration.examples.counter;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;

/** The sample of {@code docs/plain/state.md}: one node of the counter in a process of its own. */
final class CounterNode {
    private CounterNode() {}

    // sample main begins
    public static void main(String[] options) { // --node n1 --data-dir /var/lib/counter
        MurmurationNode.run(options, node -> {
            Replica<Long> counter = node.start(Group.of("counter", Counter.machine()));
            counter.status().thenAccept(System.out::println); // start your server here; the node runs until SIGTERM
        });
    }
    // sample main ends
}
