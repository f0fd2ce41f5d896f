package io.murmuration.examples.locks;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.locks.Locks.Acquire;
import io.murmuration.examples.locks.Locks.Expire;
import io.murmuration.examples.locks.Locks.Release;
import io.murmuration.examples.locks.Locks.Renew;
import io.murmuration.machine.Changed;
import io.murmuration.testkit.jvm.JvmChild;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.stream.javadsl.Sink;

/** The example's node, which also tells a test whether it leads, and which commands its fold has run. */
final class AuditedNode {
    private AuditedNode() {}

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            Replica<Locks> locks = node.start(Group.of("locks", Locks.machine()));
            var _ = Main.serve(node, locks);
            JvmChild.serve(request -> request.equals("leads")
                    ? CompletableFuture.completedFuture(String.valueOf(locks.isLeader()))
                    : request.equals("ready") ? locks.ready().thenApply(done -> "ready") : log(node, locks));
            JvmChild.ready("");
        });
    }

    /** A last command marks the end. */
    private static CompletionStage<String> log(MurmurationNode node, Replica<Locks> locks) {
        return locks.ask(new Acquire("end of log", "test", Duration.ofMinutes(1)))
                .thenCompose(end -> locks.watch(1)
                        .takeWhile(changed -> changed.index() < end)
                        .runWith(Sink.seq(), node.system()))
                .thenApply(all -> all.stream().map(AuditedNode::describe).collect(Collectors.joining(",")));
    }

    private static String describe(Changed changed) {
        Object command = changed.command();
        if (command instanceof Acquire acquire) {
            return "acquire " + changed.index() + " " + acquire.owner();
        } else if (command instanceof Renew renew) {
            return "renew " + renew.token();
        }
        return command instanceof Release release
                ? "release " + release.token()
                : "expire " + ((Expire) command).token();
    }
}
