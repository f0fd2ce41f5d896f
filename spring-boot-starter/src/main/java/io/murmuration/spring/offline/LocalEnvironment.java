package io.murmuration.spring.offline;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.util.ClassUtils;

/** Reads an application's properties as Spring Boot does, but only from this process and from local files. */
final class LocalEnvironment {
    private static final String JSON_BOOT_3 =
            "org.springframework.boot.env.SpringApplicationJsonEnvironmentPostProcessor";
    private static final String JSON_BOOT_4 = JSON_BOOT_3.replace(".env.", ".support.");

    private LocalEnvironment() {}

    static ConfigurableEnvironment read(ClassLoader loader) throws ReflectiveOperationException {
        ConfigurableEnvironment environment = new StandardEnvironment();
        environment.setConversionService(new ApplicationConversionService());
        Class<?> json = loader.loadClass(ClassUtils.isPresent(JSON_BOOT_4, loader) ? JSON_BOOT_4 : JSON_BOOT_3);
        json.getMethod("postProcessEnvironment", ConfigurableEnvironment.class, SpringApplication.class)
                .invoke(json.getConstructor().newInstance(), environment, null);
        ClassLoader previous = ClassUtils.overrideThreadContextClassLoader(withGuard(loader));
        try {
            ConfigDataEnvironmentPostProcessor.applyTo(environment);
        } finally {
            ClassUtils.overrideThreadContextClassLoader(previous);
        }
        ConfigurationPropertySources.attach(environment);
        return environment;
    }

    /** The starter's own spring.factories cannot list the guard, because running applications read that too. */
    private static ClassLoader withGuard(ClassLoader loader) {
        return new ClassLoader(loader) {
            @Override
            protected Enumeration<URL> findResources(String name) throws IOException {
                return name.equals(SpringFactoriesLoader.FACTORIES_RESOURCE_LOCATION)
                        ? loader.getResources("io/murmuration/spring/offline/local.factories")
                        : Collections.emptyEnumeration();
            }
        };
    }

    /** Refuses a configuration server or vault, even an optional one, whose properties may shape the data. */
    static final class RemoteLocationGuard implements ConfigDataLocationResolver<ConfigDataResource>, PriorityOrdered {
        private static final Pattern REMOTE =
                Pattern.compile("(^|;)(optional:)?+(?!(file|classpath|configtree|env):)[\\w-]{2,}:");

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
            return REMOTE.matcher(location.getValue()).find();
        }

        @Override
        public List<ConfigDataResource> resolve(
                ConfigDataLocationResolverContext context, ConfigDataLocation location) {
            // The rest of the location may have a password.
            throw new OfflineException("The application imports properties from \""
                    + location.getValue().replaceFirst(":.*", ":") + "\", to which the tool does not connect. Put all"
                    + " its properties into a local file without that import, and name it in SPRING_CONFIG_LOCATION.");
        }
    }
}
