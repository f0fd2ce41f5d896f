package io.murmuration.actor.dispatch;

import com.typesafe.config.Config;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/**
 * Executes folds and queries for their dispatcher, through a {@link UserCodeExecutor} that falls back to an
 * {@link ElasticPool}.
 */
public class FoldExecutor extends ForwardingExecutor {
    private final UserCodeExecutor userCode;

    protected FoldExecutor(ExecutorService pool) {
        super(pool);
        this.userCode = new UserCodeExecutor(pool);
    }

    @Override
    public void execute(Runnable task) {
        userCode.execute(task);
    }

    /** Instantiated by Pekko for {@code executor = "io.murmuration.actor.dispatch.FoldExecutor$Configurator"}. */
    public static class Configurator extends ExecutorServiceConfigurator {
        private final ElasticPool.Configurator pool;

        /**
         * Configures the fallback pool from the dispatcher's {@code fork-join-executor} section.
         *
         * @param config the dispatcher's configuration
         * @param prerequisites the ActorSystem's dispatcher prerequisites
         */
        public Configurator(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites);
            this.pool = new ElasticPool.Configurator(config, prerequisites);
        }

        @Override
        public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
            ExecutorServiceFactory pools = pool.createExecutorServiceFactory(id, threadFactory);
            return new ExecutorServiceFactory() {
                @Override
                public ExecutorService createExecutorService() {
                    return new FoldExecutor(pools.createExecutorService());
                }
            };
        }
    }
}
