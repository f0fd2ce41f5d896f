package io.murmuration.bootstrap;

import java.time.Duration;
import java.util.Set;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.LogMarker;
import org.apache.pekko.event.slf4j.Slf4jLoggingFilter;
import org.jspecify.annotations.Nullable;

/**
 * Drops Pekko's lines about the normal course of a start, unless DEBUG is enabled for their logger. Lowering
 * {@code pekko.loglevel} instead would also silence the application's classic actors. Pekko creates this class as its
 * {@code pekko.logging-filter}.
 */
final class StartLogFilter extends Slf4jLoggingFilter {
    /** For this long it is normal that the node is not ready, and that a peer does not listen yet. */
    private static final Duration START_TIME = Duration.ofSeconds(30);

    /** They list routes and health checks. Their lines about the port and about failed checks have markers. */
    private static final Set<String> LISTING = Set.of(
            "org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap",
            "org.apache.pekko.management.internal.HealthChecksImpl",
            "org.apache.pekko.management.scaladsl.PekkoManagement");

    /** Logs each connection that Artery could not open. */
    private static final String STREAMS = "org.apache.pekko.stream.Materializer";

    private final long createdAt = System.nanoTime();

    StartLogFilter(ActorSystem.Settings settings, EventStream events) {
        super(settings, events);
    }

    @Override
    public boolean isInfoEnabled(Class<?> logClass, String source) {
        return LISTING.contains(logClass.getName())
                ? isDebugEnabled(logClass, source)
                : super.isInfoEnabled(logClass, source);
    }

    @Override
    public boolean isInfoEnabled(Class<?> logClass, String source, @Nullable LogMarker marker) {
        return (isStarting() && isNamed(marker, "pekkoReadinessCheckFailed"))
                ? isDebugEnabled(logClass, source)
                : super.isInfoEnabled(logClass, source, marker);
    }

    @Override
    public boolean isWarningEnabled(Class<?> logClass, String source) {
        return (isStarting() && logClass.getName().equals(STREAMS))
                ? isDebugEnabled(logClass, source)
                : super.isWarningEnabled(logClass, source);
    }

    @Override
    public boolean isWarningEnabled(Class<?> logClass, String source, @Nullable LogMarker marker) {
        return (isStarting() && isNamed(marker, "pekkoJoinFailed"))
                ? isDebugEnabled(logClass, source)
                : super.isWarningEnabled(logClass, source, marker);
    }

    private boolean isStarting() {
        return System.nanoTime() - createdAt < START_TIME.toNanos();
    }

    private static boolean isNamed(@Nullable LogMarker marker, String name) {
        return marker != null && marker.name().equals(name);
    }
}
