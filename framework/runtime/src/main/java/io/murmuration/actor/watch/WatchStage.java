package io.murmuration.actor.watch;

import io.murmuration.actor.Subscriber;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.jspecify.annotations.Nullable;

/**
 * A stream source that requests more elements only on demand, which provides back-pressure. It buffers at most one
 * response.
 */
final class WatchStage<T> extends GraphStage<SourceShape<T>> {
    /**
     * Fetches the elements for one run of the stream. Only {@link Subscriber#closed} is called off the stream's thread.
     */
    interface Cursor extends Subscriber {
        /** Requests the next elements. The response goes to {@link Receiver#deliver} or {@link Receiver#fail}. */
        void ask();

        /** Whether to send the first request when the stream starts, without waiting for demand. */
        boolean asksAtOnce();
    }

    /** Receives what a {@link Cursor} fetches. */
    interface Receiver<T> {
        /** Runs an action on the stream's thread, unless the stream has ended. Callable from any thread. */
        void run(Runnable callback);

        /** Delivers the response to the last request. An empty response only triggers another request. */
        void deliver(List<T> answer);

        /** Fails the stream. */
        void fail(Throwable why);
    }

    private final WatchStreams<?> streams;
    private final Function<Receiver<T>, Cursor> cursors;
    private final Outlet<T> out = Outlet.create("watch.out");
    private final SourceShape<T> shape = SourceShape.of(out);

    /**
     * Creates a stage.
     *
     * @param streams the registry that each run joins
     * @param cursors creates the cursor of one run
     */
    WatchStage(WatchStreams<?> streams, Function<Receiver<T>, Cursor> cursors) {
        this.streams = streams;
        this.cursors = cursors;
    }

    @Override
    public SourceShape<T> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes inherited) {
        Logic logic = new Logic();
        // Not in preStart, which runs later on another thread: the stream could miss the caller's next command.
        logic.open();
        return logic;
    }

    private final class Logic extends GraphStageLogic implements Receiver<T> {
        private final Queue<T> buffer = new ArrayDeque<>();
        private final AsyncCallback<Runnable> callback = createAsyncCallback(Runnable::run);
        private @Nullable Cursor cursor;
        private boolean asking;

        Logic() {
            super(shape);
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    more();
                }
            });
        }

        void open() {
            Cursor opened = cursors.apply(this);
            cursor = opened;
            streams.join(opened);
            if (opened.asksAtOnce()) {
                ask();
            }
        }

        @Override
        public void postStop() {
            if (cursor != null) {
                streams.leave(cursor);
            }
        }

        private void more() {
            T next = buffer.poll();
            if (next != null) {
                push(out, next);
            } else {
                ask();
            }
        }

        private void ask() {
            if (!asking && cursor != null) {
                asking = true;
                cursor.ask();
            }
        }

        @Override
        public void run(Runnable what) {
            callback.invoke(what);
        }

        @Override
        public void deliver(List<T> answer) {
            asking = false;
            buffer.addAll(answer);
            if (isAvailable(out)) {
                more();
            }
        }

        @Override
        public void fail(Throwable why) {
            failStage(why);
        }
    }
}
