package io.murmuration.actor;

import com.typesafe.config.Config;
import io.murmuration.actor.dispatch.EventLoopGroup;
import io.murmuration.actor.dispatch.ForwardingExecutor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/**
 * Keeps configurations that name {@code Loops$Configurator} working.
 *
 * @deprecated Let the dispatcher inherit its {@code executor} from {@code reference.conf}.
 */
@Deprecated(since = "0.2.0")
public final class Loops extends ForwardingExecutor {

    /** The released constructor. */
    Loops(int threads, ThreadFactory factory) {
        this(new EventLoopGroup(threads, factory));
    }

    private Loops(ExecutorService loops) {
        super(loops);
    }

    /** Created by Pekko for a dispatcher whose {@code executor} names it. */
    public static final class Configurator extends ExecutorServiceConfigurator {
        private final EventLoopGroup.Configurator current;

        /**
         * Reads the dispatcher's settings.
         *
         * @param config the dispatcher's configuration
         * @param prerequisites supplied by Pekko
         */
        public Configurator(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites);
            this.current = new EventLoopGroup.Configurator(config, prerequisites);
        }

        @Override
        public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
            ExecutorServiceFactory factory = current.createExecutorServiceFactory(id, threadFactory);
            return new ExecutorServiceFactory() {
                @Override
                public ExecutorService createExecutorService() {
                    return new Loops(factory.createExecutorService());
                }
            };
        }
    }
}
