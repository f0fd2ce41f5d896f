package io.murmuration.pekko;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.io.Tcp;
import scala.jdk.javaapi.CollectionConverters;

/** Finds Artery's connections. */
public final class ArteryConnections {
    private ArteryConnections() {}

    /** Returns the actors of the outbound connections to a {@code host:port}. */
    public static List<ActorRef> to(ActorSystem system, String address) {
        return descendants(Tcp.get(system).manager())
                .filter(actor -> streamsTo(actor, address))
                .map(ActorRef.class::cast)
                .toList();
    }

    private static Stream<ActorRefWithCell> descendants(ActorRef actor) {
        if (!(actor instanceof ActorRefWithCell parent)) {
            return Stream.empty();
        }
        Collection<ActorRef> children = CollectionConverters.asJavaCollection(parent.children());
        return Stream.concat(Stream.of(parent), children.stream().flatMap(ArteryConnections::descendants));
    }

    /**
     * Whether an actor holds a stream's connection to this address. Pekko has no API for Artery's connections, but
     * creates each such actor with its connect command. Streams use pull mode, and liveness connections do not.
     */
    private static boolean streamsTo(ActorRefWithCell actor, String address) {
        return CollectionConverters.asJava(actor.underlying().props().args()).stream()
                .anyMatch(argument -> argument instanceof Tcp.Connect connect
                        && connect.pullMode()
                        && address.equals(connect.remoteAddress().getHostString() + ":"
                                + connect.remoteAddress().getPort()));
    }
}
