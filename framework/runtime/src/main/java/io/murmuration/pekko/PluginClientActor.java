package io.murmuration.pekko;

import java.util.function.Consumer;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.AbstractPersistentActorWithTimers;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotFailed;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotResult;
import scala.Option;

/** A persistent actor that learns when its plugins cannot start, and can read the replies to {@code loadSnapshot}. */
public abstract class PluginClientActor extends AbstractPersistentActorWithTimers {
    /** For subclasses. */
    protected PluginClientActor() {}

    /** Called before the actor stops because its journal or snapshot store cannot be started. */
    protected abstract void onPluginFailure(RuntimeException failure);

    @Override
    public final void aroundPreStart() {
        try {
            super.aroundPreStart();
        } catch (RuntimeException e) {
            onPluginFailure(e);
            throw e;
        }
    }

    /** Returns a builder that already handles the replies to {@code loadSnapshot}. */
    protected final ReceiveBuilder receiveLoads(Consumer<Option<SelectedSnapshot>> found, Consumer<Throwable> failed) {
        return receiveBuilder()
                .match(LoadSnapshotResult.class, result -> found.accept(result.snapshot()))
                .match(LoadSnapshotFailed.class, result -> failed.accept(result.cause()));
    }
}
