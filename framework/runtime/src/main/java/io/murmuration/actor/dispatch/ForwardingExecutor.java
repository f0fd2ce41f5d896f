package io.murmuration.actor.dispatch;

import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/** Leaves execution and the life cycle to another executor. Subclasses run some tasks elsewhere. */
public abstract class ForwardingExecutor extends AbstractExecutorService {
    private final ExecutorService pool;

    protected ForwardingExecutor(ExecutorService pool) {
        this.pool = pool;
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    @Override
    public void shutdown() {
        pool.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
        return pool.shutdownNow();
    }

    @Override
    public boolean isShutdown() {
        return pool.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return pool.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return pool.awaitTermination(timeout, unit);
    }

    /** Wraps the {@link ElasticPool} that a dispatcher's {@code fork-join-executor} section describes. */
    abstract static class PoolConfigurator extends ExecutorServiceConfigurator {
        private final ElasticPool.Configurator pool;
        private final UnaryOperator<ExecutorService> wrapper;

        PoolConfigurator(Config config, DispatcherPrerequisites prerequisites, UnaryOperator<ExecutorService> wrapper) {
            super(config, prerequisites);
            this.pool = new ElasticPool.Configurator(config, prerequisites);
            this.wrapper = wrapper;
        }

        @Override
        public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
            ExecutorServiceFactory pools = pool.createExecutorServiceFactory(id, threadFactory);
            return new ExecutorServiceFactory() {
                @Override
                public ExecutorService createExecutorService() {
                    return wrapper.apply(pools.createExecutorService());
                }
            };
        }
    }
}
