package io.murmuration.tool;

import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.io.InputStream;

/** An application of entities. Each release has its own classes, and a strict one accepts only valid addresses. */
public interface Customers<E> {
    StateMachine<Entities<E>> machine();

    Command<Long> visit(String key, String email);

    Query<Long> visits(String key);

    /** Counts the entities of a page. */
    Query<Long> page(String from, int limit);

    Query<E> find(String key);

    /** Returns the first entity of a page. */
    Query<E> firstFrom(String key);

    static Customers<?> release(boolean strict) throws ReflectiveOperationException {
        ClassLoader own = new ClassLoader(strict ? "strict" : "lenient", Customers.class.getClassLoader()) {
            @Override
            protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (!name.startsWith(CustomersRelease.class.getName()) || findLoadedClass(name) != null) {
                    return super.loadClass(name, resolve);
                }
                try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                    byte[] bytes = file.readAllBytes();
                    return defineClass(name, bytes, 0, bytes.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        };
        return (Customers<?>)
                own.loadClass(CustomersRelease.class.getName()).getConstructor().newInstance();
    }
}
