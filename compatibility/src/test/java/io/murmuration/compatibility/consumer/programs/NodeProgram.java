package io.murmuration.compatibility.consumer.programs;

import io.murmuration.Group;
import io.murmuration.bootstrap.MurmurationNode;

/** A group of one in a node with Pekko Management. */
public final class NodeProgram {
    private NodeProgram() {}

    public static void main(String[] ports) {
        String options = "--node n1 --members n1 --addresses n1=127.0.0.1:%s -Dpekko.management.http.port=%s"
                .formatted(ports[0], ports[1]);
        MurmurationNode.run(options.split(" "), node -> {
            long sum = node.start(Group.of("sum", Sum.machine()))
                    .ask(new Sum.Add(12))
                    .toCompletableFuture()
                    .join();
            System.out.println("sum = " + sum);
            node.close();
        });
    }
}
