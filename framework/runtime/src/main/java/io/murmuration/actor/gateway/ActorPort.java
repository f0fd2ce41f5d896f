package io.murmuration.actor.gateway;

import com.sun.management.ThreadMXBean;
import io.murmuration.actor.GatewayMessage;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/** The port of a {@link Gateway} actor, with the system's clock. */
public record ActorPort(ActorRef<GatewayMessage> gateway) implements GatewayPort {
    /** The JDK's shared timer for futures is unsuitable: it runs application callbacks, which may block it. */
    private static final ScheduledExecutorService TIMER = timer();

    private static final LongSupplier ALLOCATED = allocationCounter();

    @Override
    public void tell(GatewayMessage message) {
        gateway.tell(message);
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public Future<?> schedule(Runnable task, long delayNanos) {
        return TIMER.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    private static ScheduledExecutorService timer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "murmuration-status-timeout");
            thread.setDaemon(true);
            return thread;
        });
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(1, TimeUnit.MINUTES);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    @Override
    public long allocatedBytes() {
        return ALLOCATED.getAsLong();
    }

    private static LongSupplier allocationCounter() {
        try {
            return ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
                            && threads.isThreadAllocatedMemorySupported()
                    ? threads::getCurrentThreadAllocatedBytes
                    : () -> 0;
        } catch (LinkageError withoutManagementModule) {
            return () -> 0;
        }
    }
}
