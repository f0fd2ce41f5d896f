package io.murmuration.actor;

import com.typesafe.config.Config;
import io.murmuration.actor.dispatch.EventLoopGroup;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;

/**
 * Keeps configurations that name {@code Loops$Configurator} working.
 *
 * @deprecated Let the dispatcher inherit its {@code executor} from {@code reference.conf}.
 */
@Deprecated
public final class Loops extends EventLoopGroup {
    Loops(ThreadFactory factory) {
        super(1, factory);
    }

    /** Created by Pekko for a dispatcher whose {@code executor} names it. */
    public static final class Configurator extends EventLoopGroup.Configurator {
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
