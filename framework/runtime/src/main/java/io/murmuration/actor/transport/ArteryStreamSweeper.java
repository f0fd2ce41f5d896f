package io.murmuration.actor.transport;

import io.murmuration.pekko.ArteryStreams;
import io.murmuration.persistence.pekko.PekkoAssumption;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.RestartSource;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Stops the outbound streams that Artery has abandoned while a peer was down. Each would keep about 40 KB forever.
 *
 * <p>After three quick reconnects, Pekko's {@code RestartFlow} fails the stream's sink, and Artery replaces the stream.
 * The flow decides about its upstream 50 ms later. If {@code outbound-restart-backoff} has passed since the last
 * attempt by then, it resets its count and restarts instead of cancelling, and waits for demand from a sink that is
 * gone.
 *
 * <p>At its start the sweeper abandons a stream of its own. If it does not find that one, it warns and stops.
 */
public final class ArteryStreamSweeper extends AbstractActorWithTimers {
    /** The actor's name under {@code /system/murmuration}; not a valid group name. */
    public static final String NAME = "~sweeper";

    /**
     * Artery's streams are children of its materializer's supervisor, and their interpreters keep completed stages.
     * Pekko 2 releases those.
     */
    private static final PekkoAssumption FINDS_STREAMS = new PekkoAssumption(
            "stop the streams that Artery abandons",
            "The heap may grow by about 40 KB a second for each peer that is down, until this node restarts.");

    /** With a backoff of 100 ms, Artery abandons at most about one stream a second for each peer. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** A search reads other actors' state without synchronization, so it can miss a decoy that has just started. */
    private static final int DECOY_SEARCHES = 50;

    private static final Duration DECOY_PAUSE = Duration.ofMillis(100);

    private record Tick() {}

    private record DecoyRuns(Materializer materializer, int searchesLeft) {}

    private final UnaryOperator<Source<Boolean, ?>> decorateDecoy;

    private ArteryStreamSweeper(UnaryOperator<Source<Boolean, ?>> decorateDecoy) {
        this.decorateDecoy = decorateDecoy;
    }

    /** {@return the props of a node's only sweeper, which needs Artery} */
    public static Props props() {
        return props(UnaryOperator.identity());
    }

    /** Lets a test change the stream with which the sweeper checks itself. */
    static Props props(UnaryOperator<Source<Boolean, ?>> decorateDecoy) {
        return Props.create(ArteryStreamSweeper.class, () -> new ArteryStreamSweeper(decorateDecoy))
                .withDispatcher("murmuration.loops");
    }

    @Override
    public void preStart() {
        getTimers().startTimerWithFixedDelay(Tick.class, new Tick(), INTERVAL);
        stopUnless(FINDS_STREAMS.check(() -> {
            startDecoy();
            return true;
        }));
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(DecoyRuns.class, decoy -> onDecoyRuns(decoy.materializer(), decoy.searchesLeft()))
                .match(Tick.class, tick -> sweep())
                .build();
    }

    /** Runs a restarting stream with a completed sink. The sink completes before the only element arrives. */
    private void startDecoy() {
        Materializer materializer = Materializer.createMaterializer(getContext());
        ActorRef self = getSelf();
        Source<Boolean, ?> decoy = RestartSource.withBackoff(
                        RestartSettings.create(INTERVAL, INTERVAL, 0),
                        () -> Source.single(true).concat(Source.never()))
                .wireTap(Flow.of(Boolean.class).take(0).to(Sink.ignore()));
        var _ = decorateDecoy
                .apply(decoy)
                .runForeach(
                        element -> self.tell(new DecoyRuns(materializer, DECOY_SEARCHES), ActorRef.noSender()),
                        materializer);
    }

    private void onDecoyRuns(Materializer materializer, int searchesLeft) {
        boolean found = FINDS_STREAMS.attempt(
                () -> ArteryStreams.abandoned(materializer).size() == 1, () -> false);
        if (!found && searchesLeft > 1 && FINDS_STREAMS.holds()) {
            getTimers().startSingleTimer(DecoyRuns.class, new DecoyRuns(materializer, searchesLeft - 1), DECOY_PAUSE);
            return;
        }
        FINDS_STREAMS.check(() -> found);
        materializer.shutdown();
        sweep();
    }

    private void sweep() {
        ExtendedActorSystem system = (ExtendedActorSystem) getContext().getSystem();
        stopUnless(FINDS_STREAMS.check(() -> {
            ArteryStreams.abandoned(ArteryStreams.materializer(system)).forEach(system::stop);
            return true;
        }));
    }

    private void stopUnless(boolean works) {
        if (!works) {
            getContext().stop(getSelf());
        }
    }
}
