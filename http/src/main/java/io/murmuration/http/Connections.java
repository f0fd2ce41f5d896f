package io.murmuration.http;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.jspecify.annotations.Nullable;

/**
 * The stage before a server's handler, which must take one request at a time. It gives each request its
 * {@link Connection}. Pekko HTTP notices a closed socket only while it reads, so this stage always asks for the next
 * request, which needs a pipelining-limit of 2.
 *
 * <p>A connection beyond the server's limit is not even refused: it waits unread. So that idle ones do not use up that
 * limit, only some are kept alive.
 *
 * <p>When the server stops, it also closes each connection after its last response.
 */
final class Connections extends GraphStage<FlowShape<HttpRequest, HttpRequest>> {
    private static final HttpHeader CLOSE = HttpHeader.parse("Connection", "close");

    private final Inlet<HttpRequest> in = Inlet.create("Connections.in");
    private final Outlet<HttpRequest> out = Outlet.create("Connections.out");
    private final FlowShape<HttpRequest, HttpRequest> shape = FlowShape.of(in, out);

    private final Set<Logic> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closing;

    /** Makes a response the last of its connection if more than {@code keptMax} are open. */
    HttpResponse closingAbove(int keptMax, HttpResponse response) {
        return open.size() <= keptMax || response.status().equals(StatusCodes.SWITCHING_PROTOCOLS)
                ? response
                : response.addHeader(CLOSE);
    }

    /**
     * Ends all waits, also those of other APIs on this port, and closes each connection once its requests have their
     * responses.
     */
    CompletableFuture<Void> close() {
        closing = true;
        open.forEach(logic -> logic.wake.invoke(Done.getInstance()));
        return CompletableFuture.allOf(open.stream().map(logic -> logic.ended).toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public FlowShape<HttpRequest, HttpRequest> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic(Connection.of(attributes));
    }

    private final class Logic extends GraphStageLogic {
        private final Connection connection;
        private final CompletableFuture<Done> ended = new CompletableFuture<>();
        private final AsyncCallback<Done> wake = createAsyncCallback(woken -> advance());
        private @Nullable HttpRequest next;

        Logic(Connection connection) {
            super(shape);
            this.connection = connection;
            setHandlers(in, out, new AbstractInOutHandler() {
                @Override
                public void onPush() {
                    next = connection.attachTo(grab(in));
                    advance();
                }

                @Override
                public void onPull() {
                    advance();
                }

                @Override
                public void onUpstreamFinish() {
                    connection.requestsEnded().complete(null);
                    advance();
                }
            });
        }

        @Override
        public void preStart() {
            open.add(this);
        }

        private void advance() {
            if (closing) {
                connection.serverStops();
            }
            if (next != null && isAvailable(out)) {
                push(out, next);
                next = null;
            }
            // The handler asks for a request only after it has responded to the previous one.
            if (next == null && (isClosed(in) || closing) && isAvailable(out)) {
                completeStage();
            } else if (next == null && !isClosed(in) && !hasBeenPulled(in)) {
                pull(in);
            }
        }

        @Override
        public void postStop() {
            open.remove(this);
            ended.complete(Done.getInstance());
        }
    }
}
