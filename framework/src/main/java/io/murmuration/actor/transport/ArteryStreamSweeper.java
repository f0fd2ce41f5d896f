package io.murmuration.actor.transport;

import java.time.Duration;
import java.util.Arrays;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.stream.impl.fusing.ActorGraphInterpreter;
import org.apache.pekko.stream.impl.fusing.GraphInterpreter;
import org.apache.pekko.stream.scaladsl.RestartWithBackoffLogic;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Stops the outbound streams that Artery has abandoned while a peer was down. Each would keep about 40 KB forever.
 *
 * <p>After three quick reconnects, Pekko's {@code RestartFlow} fails the stream's sink, and Artery replaces the stream.
 * The flow decides about its upstream 50 ms later. If {@code outbound-restart-backoff} has passed since the last
 * attempt by then, it resets its count and restarts instead of cancelling, and waits for demand from a sink that is
 * gone.
 */
public final class ArteryStreamSweeper extends AbstractActorWithTimers {
    /** The actor's name under {@code /system/murmuration}; not a valid group name. */
    public static final String NAME = "~sweeper";

    private static final Logger LOG = LoggerFactory.getLogger(ArteryStreamSweeper.class);

    /** With a backoff of 100 ms, Artery abandons at most about one stream a second for each peer. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private record Tick() {}

    private ArteryStreamSweeper() {}

    /** {@return the props of a node's only sweeper} */
    public static Props props() {
        return Props.create(ArteryStreamSweeper.class, ArteryStreamSweeper::new).withDispatcher("murmuration.loops");
    }

    @Override
    public void preStart() {
        getTimers().startTimerWithFixedDelay(Tick.class, new Tick(), INTERVAL);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().match(Tick.class, tick -> onTick()).build();
    }

    private void onTick() {
        try {
            sweep((ExtendedActorSystem) getContext().getSystem());
        } catch (LinkageError e) { // Pekko would end the process.
            LOG.warn(
                    "Cannot inspect Artery's streams in this version of Pekko, so the heap may grow while a peer is"
                            + " down. Use the version that Murmuration depends on.",
                    e);
            getContext().stop(getSelf());
        }
    }

    private static void sweep(ExtendedActorSystem system) {
        if (system.provider() instanceof RemoteActorRefProvider remote
                && remote.transport() instanceof ArteryTransport artery
                && artery.materializer().supervisor() instanceof ActorRefWithCell supervisor) {
            for (ActorRef stream : CollectionConverters.asJava(supervisor.children())) {
                if (isAbandoned(stream)) {
                    system.stop(stream);
                }
            }
        }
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
