package io.murmuration.spring.offline;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.spring.NodeConfigOverrides;
import io.murmuration.spring.settings.EnvironmentSettings;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.ConfigurationClassPostProcessor;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/** The entry point for the command-line tool. Tools of other releases call it by name, so keep its signature. */
public final class OfflineApplication {
    private OfflineApplication() {}

    /**
     * Returns the application's "profiles" and "settings", and the "bean" of a method if one is given.
     *
     * @param refuse makes the exception for a problem; the bean's folds may still call it later
     */
    public static Map<String, Object> load(
            ClassLoader loader, @Nullable Method bean, Function<String, RuntimeException> refuse)
            throws IOException, ReflectiveOperationException {
        ClassLoader previous = ClassUtils.overrideThreadContextClassLoader(loader);
        try {
            ConfigurableEnvironment environment = LocalEnvironment.read(loader);
            DefinitionBeans beans = new DefinitionBeans(new StandIns(loader, refuse));
            scan(sources(loader, bean), environment, beans);
            Config overrides = beans.getBeanProvider(NodeConfigOverrides.class)
                    .orderedStream()
                    .map(NodeConfigOverrides::settings)
                    .reduce(ConfigFactory.empty(), Config::withFallback);
            String[] active = environment.getActiveProfiles();
            Map<String, Object> result = new HashMap<>();
            result.put("profiles", List.of(active.length > 0 ? active : environment.getDefaultProfiles()));
            result.put("settings", EnvironmentSettings.readForData(environment, overrides));
            if (bean != null) {
                result.put("bean", beans.resultOf(bean));
            }
            return result;
        } catch (RuntimeException failed) {
            throw refuse.apply(explain(failed));
        } finally {
            ClassUtils.overrideThreadContextClassLoader(previous);
        }
    }

    private static String explain(RuntimeException failed) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failed);
        if (cause instanceof OfflineException) {
            return String.valueOf(cause.getMessage());
        }
        String context = String.valueOf(failed.getMessage());
        return "The application's Spring configuration cannot be loaded ("
                + (context.contains(String.valueOf(cause.getMessage())) ? context : context + ": " + cause)
                + "). If a property is missing, give the tool the nodes' variables, such as SPRING_PROFILES_ACTIVE.";
    }

    /** The main class of a packaged application, and the class of the bean method. */
    private static Set<Class<?>> sources(ClassLoader loader, @Nullable Method bean)
            throws IOException, ClassNotFoundException {
        Set<Class<?>> sources = new LinkedHashSet<>();
        for (URL manifest : Collections.list(loader.getResources(JarFile.MANIFEST_NAME))) {
            try (InputStream content = manifest.openStream()) {
                String main = new Manifest(content).getMainAttributes().getValue("Start-Class");
                if (main != null) {
                    // Kotlin compiles the main function into a class beside the annotated one.
                    String annotated = main.replaceFirst("Kt$", "");
                    sources.add(loader.loadClass(ClassUtils.isPresent(annotated, loader) ? annotated : main));
                    break;
                }
            }
        }
        if (bean != null) {
            sources.add(bean.getDeclaringClass());
        }
        return sources;
    }

    /**
     * Registers the application's beans without creating any. The context is refreshed while it is still empty, and is
     * never closed, so that none of their post-processors, listeners or lifecycles run.
     */
    private static void scan(Set<Class<?>> sources, ConfigurableEnvironment environment, DefinitionBeans beans) {
        environment
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "offline", Map.of(EnableAutoConfiguration.ENABLED_OVERRIDE_PROPERTY, false)));
        beans.setConversionService(environment.getConversionService());
        beans.addEmbeddedValueResolver(environment::resolveRequiredPlaceholders);
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext(beans);
        context.setEnvironment(environment);
        ConfigurationPropertiesBindingPostProcessor.register(context);
        context.refresh();

        beans.restrict();
        sources.forEach(context::register);
        ConfigurationClassPostProcessor configurations = new ConfigurationClassPostProcessor();
        configurations.setEnvironment(environment);
        configurations.setResourceLoader(context);
        configurations.postProcessBeanFactory(beans);
        beans.removeIndirectCreation();
    }
}
