package io.murmuration.codec;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Configures an ActorSystem that only provides the application's serializers and Jackson modules. */
public final class SerializationSettings {
    private static final String SERIALIZATION_ONLY = """
            pekko {
              actor.provider = local
              extensions = []
              library-extensions = []
              loglevel = OFF
              stdout-loglevel = OFF
              logger-startup-timeout = 10m # The default of 5 s is too short for a job at a low priority.
              daemonic = on
              jvm-shutdown-hooks = off
              coordinated-shutdown.run-by-jvm-shutdown-hook = off
            }
            """;

    private SerializationSettings() {}

    /** The application's settings, for an ActorSystem without remoting and extensions. */
    public static Config of(ClassLoader loader) {
        return of(loader, ConfigFactory.empty());
    }

    /** The same, with settings that override application.conf, such as Spring's properties. */
    public static Config of(ClassLoader loader, Config overrides) {
        return ConfigFactory.parseString(SERIALIZATION_ONLY).withFallback(serializationSettings(loader, overrides));
    }

    /** Skips unresolved settings: application.conf may refer to variables that only a deployment sets. */
    private static Config serializationSettings(ClassLoader loader, Config overrides) {
        Config all = overrides
                .withFallback(ConfigFactory.defaultOverrides())
                .withFallback(ConfigFactory.defaultApplication(loader))
                .withFallback(ConfigFactory.defaultReferenceUnresolved(loader))
                .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
        Config settings = ConfigFactory.defaultReference(loader);
        for (Map.Entry<String, ConfigValue> section : all.root().entrySet()) {
            settings = withResolved(settings, List.of(section.getKey()), section.getValue());
        }
        return settings;
    }

    private static Config withResolved(Config settings, List<String> path, ConfigValue value) {
        if (value.atKey("value").isResolved()) {
            return settings.withValue(ConfigUtil.joinPath(path), value);
        }
        Config result = settings;
        if (value instanceof ConfigObject object) {
            try {
                for (Map.Entry<String, ConfigValue> child : object.entrySet()) {
                    result = withResolved(
                            result,
                            Stream.concat(path.stream(), Stream.of(child.getKey()))
                                    .toList(),
                            child.getValue());
                }
            } catch (ConfigException.NotResolved unknownKeys) {
                return settings;
            }
        }
        return result;
    }
}
