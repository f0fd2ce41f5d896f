package io.murmuration.examples.wallets.demo;

import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.wallets.Service;
import io.murmuration.examples.wallets.Wallet;
import io.murmuration.machine.Entities;
import io.murmuration.testkit.jvm.JvmChild;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A replica of the wallets that answers the demo's questions, and exits with the demo. */
final class DemoNode {
    private DemoNode() {}

    public static void main(String[] options) {
        CompletableFuture<Replica<Entities<Wallet>>> started = new CompletableFuture<>();
        JvmChild.serve(question -> started.thenCompose(wallets -> answer(wallets, question)));
        MurmurationNode.run(options, node -> started.complete(Service.start(node)));
        JvmChild.ready("");
    }

    private static CompletionStage<String> answer(Replica<Entities<Wallet>> wallets, String question) {
        return switch (question) {
            case "role" -> wallets.status().thenApply(status -> status.role());
            case "status" ->
                wallets.status()
                        .thenApply(status -> "%s at index %d of %d, %d MB of log"
                                .formatted(status.role(), status.applied(), status.last(), status.logBytes() >> 20));
            // A linearizable read of this replica's own state succeeds only once it has caught up.
            case "size" -> wallets.read(all -> String.valueOf(all.size()));
            case "pending" ->
                wallets.read(Entities::size)
                        .thenCompose(caughtUp -> wallets.status())
                        .thenApply(status -> String.valueOf(status.timers() + status.effects()));
            default -> throw new IllegalArgumentException("Unknown question: " + question);
        };
    }
}
