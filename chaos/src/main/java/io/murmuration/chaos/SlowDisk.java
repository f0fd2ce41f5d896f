package io.murmuration.chaos;

import io.murmuration.persistence.MurmurationStorage;
import io.murmuration.persistence.disk.Disk;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/** Delays the fsyncs of the embedded storage in a {@link ChaosNode}. Thread-safe. */
final class SlowDisk {
    private static final AtomicLong DELAYED = new AtomicLong();
    private static volatile long delayMillis;

    private SlowDisk() {}

    /** Call before the storage is opened. The hook is not public, so that no application comes to depend on it. */
    static void install() throws ReflectiveOperationException {
        Field hook = MurmurationStorage.class.getDeclaredField("disks");
        hook.setAccessible(true);
        hook.set(null, (UnaryOperator<Disk>) disk -> wrap(Disk.class, disk));
    }

    /** Sets the delay, and returns how many fsyncs were delayed since the last call. */
    static long delay(long millis) {
        delayMillis = millis;
        return DELAYED.getAndSet(0);
    }

    private static <T> T wrap(Class<T> type, T real) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            long millis = delayMillis;
            if (millis > 0 && method.getName().startsWith("force")) {
                DELAYED.incrementAndGet();
                Thread.sleep(millis);
            }
            try {
                Object result = method.invoke(real, arguments);
                return result instanceof Disk.File file ? wrap(Disk.File.class, file) : result;
            } catch (InvocationTargetException failed) {
                throw failed.getTargetException();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
