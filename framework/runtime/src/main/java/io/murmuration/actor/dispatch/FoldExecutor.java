package io.murmuration.actor.dispatch;

import com.typesafe.config.Config;
import java.util.concurrent.ExecutorService;
import org.apache.pekko.dispatch.DispatcherPrerequisites;

/**
 * Executes folds and queries for their dispatcher, through a {@link UserCodeExecutor} that falls back to an
 * {@link ElasticPool}.
 */
public final class FoldExecutor extends ForwardingExecutor {
    private final UserCodeExecutor userCode;

    FoldExecutor(ExecutorService pool) {
        super(pool);
        this.userCode = new UserCodeExecutor(pool);
    }

    @Override
    public void execute(Runnable task) {
        userCode.execute(task);
    }

    /** Instantiated by Pekko for {@code executor = "io.murmuration.actor.dispatch.FoldExecutor$Configurator"}. */
    public static final class Configurator extends PoolConfigurator {
        /**
         * Configures the fallback pool from the dispatcher's {@code fork-join-executor} section.
         *
         * @param config the dispatcher's configuration
         * @param prerequisites the ActorSystem's dispatcher prerequisites
         */
        public Configurator(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites, FoldExecutor::new);
        }
    }
}
