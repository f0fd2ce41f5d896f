package io.murmuration.actor;

import com.typesafe.config.Config;
import io.murmuration.actor.dispatch.FoldExecutor;
import java.util.concurrent.ExecutorService;
import org.apache.pekko.dispatch.DispatcherPrerequisites;

/**
 * Keeps configurations that name {@code Folds$Configurator} working.
 *
 * @deprecated Let the dispatcher inherit its {@code executor} from {@code reference.conf}.
 */
@Deprecated(since = "0.2.0")
public final class Folds extends FoldExecutor {
    Folds(ExecutorService pool) {
        super(pool);
    }

    /** Created by Pekko for a dispatcher whose {@code executor} names it. */
    public static final class Configurator extends FoldExecutor.Configurator {
        /**
         * Reads the dispatcher's settings.
         *
         * @param config the dispatcher's configuration
         * @param prerequisites supplied by Pekko
         */
        public Configurator(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites);
        }
    }
}
