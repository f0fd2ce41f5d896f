package io.murmuration.persistence;

import io.murmuration.persistence.disk.Disk;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** Lets the real disk accept a number of changes and then no more, which leaves what a killed process would. */
public final class DyingDisk implements AutoCloseable {
    private static final Set<String> CHANGES =
            Set.of("create", "createFolder", "rename", "delete", "write", "force", "forceFolder");

    private final AtomicInteger left;

    private DyingDisk(int changes) {
        left = new AtomicInteger(changes);
    }

    /** Applies to every storage that is opened until the result is closed. */
    public static DyingDisk after(int changes) {
        DyingDisk dying = new DyingDisk(changes);
        MurmurationStorage.disks = disk -> dying.wrap(Disk.class, disk);
        return dying;
    }

    public boolean died() {
        return left.get() < 0;
    }

    private <T> T wrap(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (CHANGES.contains(method.getName()) && left.decrementAndGet() < 0) {
                        throw new IOException("the process has died");
                    }
                    try {
                        Object result = method.invoke(real, arguments);
                        return result instanceof Disk.File file ? wrap(Disk.File.class, file) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    @Override
    public void close() {
        MurmurationStorage.disks = UnaryOperator.identity();
    }
}
