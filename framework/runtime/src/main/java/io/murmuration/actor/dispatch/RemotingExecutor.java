package io.murmuration.actor.dispatch;

import com.typesafe.config.Config;
import java.util.concurrent.ExecutorService;
import org.apache.pekko.dispatch.DispatcherPrerequisites;

/**
 * Executes the actors of Artery's streams and TCP connections. An actor that is woken from an {@link EventLoop} runs on
 * that loop, so a message travels between a group and the socket without waking another thread. Any other runs on an
 * {@link ElasticPool}, which keeps the application's own connections off the loops.
 */
public final class RemotingExecutor extends ForwardingExecutor {

    RemotingExecutor(ExecutorService pool) {
        super(pool);
    }

    @Override
    public void execute(Runnable task) {
        EventLoop loop = EventLoop.current();
        if (loop == null) {
            super.execute(task);
        } else {
            loop.executeRemoting(task);
        }
    }

    /** Instantiated by Pekko for {@code executor = "io.murmuration.actor.dispatch.RemotingExecutor$Configurator"}. */
    public static final class Configurator extends PoolConfigurator {
        /**
         * Configures the pool from the dispatcher's {@code fork-join-executor} section.
         *
         * @param config the dispatcher's configuration
         * @param prerequisites the ActorSystem's dispatcher prerequisites
         */
        public Configurator(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites, RemotingExecutor::new);
        }
    }
}
