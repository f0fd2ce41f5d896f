package io.murmuration.bootstrap;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Command;
import java.time.Duration;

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

    // sample tick begins
    static void eachSecond(MurmurationNode node, Replica<?> group, Command<?> tick) {
        Duration second = Duration.ofSeconds(1);
        Runnable ask = () -> group.status().thenAccept(status -> {
            if (status.role().equals("leader")) {
                group.ask(tick);
            }
        });
        node.system()
                .scheduler()
                .scheduleWithFixedDelay(second, second, ask, node.system().executionContext());
    }
    // sample tick ends
}
