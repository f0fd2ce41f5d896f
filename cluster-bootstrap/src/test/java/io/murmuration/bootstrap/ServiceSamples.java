package io.murmuration.bootstrap;

import io.murmuration.Group;
import io.murmuration.Replica;

/** The code samples of {@code docs/guide/getting-started.md}. */
final class ServiceSamples {
    private ServiceSamples() {}

    // sample main begins
    public static void main(String[] options) { // --node n1 --data-dir /var/lib/tally
        MurmurationNode.run(options, node -> {
            Replica<Tally> tally = node.start(Group.of("tally", Tally.machine()));
            tally.status().thenAccept(System.out::println); // start your server here; the node runs until SIGTERM
        });
    }
    // sample main ends
}
