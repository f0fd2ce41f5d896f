package io.murmuration.examples.locks;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.http.HttpServer;

/** One node of the service. It runs until Ctrl-C. */
public final class Main {
    private Main() {}

    /** Takes {@code --node}, {@code --data-dir}, {@code --members}, {@code --addresses} and {@code -Dkey=value}. */
    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            HttpServer server = serve(node, node.start(Group.of("locks", Locks.machine())));
            System.out.println("Listening on " + server.uri());
        });
    }

    static HttpServer serve(MurmurationNode node, Replica<Locks> locks) {
        // sample api begins
        return HttpApi.of(node.system(), locks)
                .commandThenAwait(
                        Locks.Acquire.class, // joins the line, and responds when it is this caller's turn
                        Locks.Turn.class,
                        (acquire, token) -> new Locks.Turn(acquire.lock(), token),
                        ticket -> ticket.status() != Locks.Status.WAITING)
                .command(Locks.Renew.class)
                .command(Locks.Release.class)
                .query(Locks.Holder.class)
                .query(Locks.Places.class)
                .bind();
        // sample api ends
    }
}
