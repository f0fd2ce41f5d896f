package io.murmuration.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Starts and stops the context's node. It stops as a bean is destroyed, and not as a {@code Lifecycle}: by then the web
 * server has drained, and all beans that use the node have been destroyed. A node could not be started again either, as
 * Spring expects of a {@code Lifecycle} in a cached test context.
 */
final class NodeOwner implements DisposableBean, ExitCodeGenerator {
    /** Longer than a graceful shutdown, which a fold that never returns can block. */
    private static final long STOP_SECONDS_MAX = 15;

    private static final Logger LOG = LoggerFactory.getLogger(NodeOwner.class);

    private final MurmurationNode node;
    private final FailureExit exit = new FailureExit();
    private final AtomicBoolean destroyed = new AtomicBoolean();

    NodeOwner(Config settings, ApplicationEventPublisher events) {
        // Pekko's hooks would run beside Spring's, and stop the node while the web server is still draining.
        Config withoutHooks = settings.withValue("pekko.jvm-shutdown-hooks", ConfigValueFactory.fromAnyRef(false));
        node = MurmurationNode.start(NodeConfig.from(withoutHooks), reason -> {
            exit.fail();
            AvailabilityChangeEvent.publish(events, reason, LivenessState.BROKEN);
        });
        exit.watch(node.system().getWhenTerminated().toCompletableFuture());
    }

    MurmurationNode node() {
        return node;
    }

    /** For {@code SpringApplication.exit}. */
    @Override
    public int getExitCode() {
        return exit.hasFailed() ? MurmurationNode.FAILED : 0;
    }

    @Override
    public void destroy() throws InterruptedException {
        if (destroyed.getAndSet(true)) {
            return;
        }
        exit.close();
        try {
            var _ = node.stop().toCompletableFuture().get(STOP_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException failure) {
            LOG.warn("The node did not shut down gracefully ({}). Durable data is unaffected.", failure.toString());
        }
    }
}
