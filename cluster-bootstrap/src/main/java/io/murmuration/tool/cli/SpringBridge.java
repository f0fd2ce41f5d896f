package io.murmuration.tool.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls the starter on the application's class path, so that the application's own version of Spring reads its
 * properties and beans. The tool itself has no Spring.
 */
public final class SpringBridge {
    private static final String OFFLINE = "io.murmuration.spring.offline.OfflineApplication";

    private final ClassLoader loader;
    /** The first one, because Spring wraps it in others. */
    private final AtomicReference<@Nullable String> refusal = new AtomicReference<>();

    /** The settings that override application.conf, and the result of the bean method if one was given. */
    public record Loaded(Config settings, @Nullable Object bean) {}

    public SpringBridge(ClassLoader loader) {
        this.loader = loader;
    }

    /** An application without the starter has no such settings. */
    public Loaded load(@Nullable Method bean) {
        if (has(OFFLINE)) {
            Map<?, ?> result = callStarter(bean);
            requireNoRefusal();
            System.err.println("Read the Spring configuration with the profiles " + result.get("profiles") + ".");
            return new Loaded((Config) Objects.requireNonNull(result.get("settings")), result.get("bean"));
        }
        if (bean != null) {
            throw CommandException.unusable("The @Bean method " + bean.getName() + " can be called only with"
                    + " murmuration-spring-boot-starter. Build the application with that, or name a"
                    + " static method without parameters in --definition.");
        }
        return new Loaded(ConfigFactory.empty(), null);
    }

    /** Fails if the application has used a bean that was not created, even if it has caught the exception. */
    public void requireNoRefusal() {
        String why = refusal.get();
        if (why != null) {
            throw CommandException.unusable(why);
        }
    }

    private boolean has(String type) {
        return loader.getResource(type.replace('.', '/') + ".class") != null;
    }

    private Map<?, ?> callStarter(@Nullable Method bean) {
        Function<String, RuntimeException> refuse = why -> {
            refusal.compareAndSet(null, why);
            return CommandException.unusable(why);
        };
        try {
            return (Map<?, ?>) loader.loadClass(OFFLINE)
                    .getMethod("load", ClassLoader.class, Method.class, Function.class)
                    .invoke(null, loader, bean, refuse);
        } catch (ReflectiveOperationException | LinkageError failed) {
            requireNoRefusal();
            throw CommandException.unusable("The application's Spring configuration cannot be loaded ("
                    + (failed instanceof InvocationTargetException ? failed.getCause() : failed)
                    + "). Pass its packaged jar in --class-path, and use the tool of the same release.");
        }
    }
}
