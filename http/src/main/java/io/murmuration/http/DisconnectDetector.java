package io.murmuration.http;

import org.apache.pekko.Done;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;

/**
 * The stage before Pekko HTTP's parser, which reports the end of the caller's bytes to their {@link Connection}. The
 * parser stops reading after a request with {@code Connection: close}, so this stage then reads one element ahead.
 */
final class DisconnectDetector extends GraphStage<FlowShape<SslTlsInbound, SslTlsInbound>> {
    private final Inlet<SslTlsInbound> in = Inlet.create("DisconnectDetector.in");
    private final Outlet<SslTlsInbound> out = Outlet.create("DisconnectDetector.out");
    private final FlowShape<SslTlsInbound, SslTlsInbound> shape = FlowShape.of(in, out);

    @Override
    public FlowShape<SslTlsInbound, SslTlsInbound> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic(Connection.of(attributes));
    }

    private final class Logic extends GraphStageLogic {
        private final Connection connection;

        Logic(Connection connection) {
            super(shape);
            this.connection = connection;
            setHandlers(in, out, new AbstractInOutHandler() {
                @Override
                public void onPush() {
                    advance();
                }

                @Override
                public void onPull() {
                    advance();
                }
            });
        }

        @Override
        public void preStart() {
            AsyncCallback<Done> wake = createAsyncCallback(woken -> advance());
            var _ = connection.requestsEnded().thenRun(() -> wake.invoke(Done.getInstance()));
        }

        /** Keeps what it has read ahead, because the requests also end when another route upgrades to a WebSocket. */
        private void advance() {
            if (isAvailable(in) && isAvailable(out)) {
                push(out, grab(in));
            } else if (!isAvailable(in) && !hasBeenPulled(in)) {
                tryPull(in);
            }
        }

        @Override
        public void postStop() {
            connection.callerClosed();
        }
    }
}
