package io.murmuration.pekko;

import java.util.Arrays;
import java.util.List;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.impl.fusing.ActorGraphInterpreter;
import org.apache.pekko.stream.impl.fusing.GraphInterpreter;
import org.apache.pekko.stream.scaladsl.RestartWithBackoffLogic;
import org.apache.pekko.stream.stage.GraphStageLogic;
import scala.jdk.javaapi.CollectionConverters;

/** Finds the outbound streams that Artery has abandoned. */
public final class ArteryStreams {
    private ArteryStreams() {}

    /** Returns the materializer that runs Artery's streams. */
    public static Materializer materializer(ExtendedActorSystem system) {
        return ((ArteryTransport) ((RemoteActorRefProvider) system.provider()).transport()).materializer();
    }

    public static List<ActorRef> abandoned(Materializer materializer) {
        return CollectionConverters.asJavaCollection(((ActorRefWithCell) materializer.supervisor()).children()).stream()
                .filter(ArteryStreams::isAbandoned)
                .toList();
    }

    /**
     * Reads another actor's state without synchronization. That is safe here because a completed stage stays completed,
     * so a stale value only delays the stop. Pekko's {@code MaterializerState} is no alternative: taking a snapshot can
     * throw inside a live stream, and Artery never replaces a stream whose actor has failed.
     */
    private static boolean isAbandoned(ActorRef stream) {
        return stream instanceof ActorRefWithCell ref
                && ref.underlying() instanceof ActorCell cell
                && cell.actor() instanceof ActorGraphInterpreter actor
                && CollectionConverters.asJava(actor.activeInterpreters()).stream()
                        .anyMatch(shell -> reconnectsWithoutSink(shell.interpreter()));
    }

    /** Artery has already been told of the end of a stream whose sink has completed, and does not use it again. */
    private static boolean reconnectsWithoutSink(GraphInterpreter graph) {
        GraphStageLogic[] stages = graph.logics();
        return Arrays.stream(stages).anyMatch(RestartWithBackoffLogic.class::isInstance)
                && Arrays.stream(stages).anyMatch(stage -> graph.isStageCompleted(stage) && stage.outCount() == 0);
    }
}
