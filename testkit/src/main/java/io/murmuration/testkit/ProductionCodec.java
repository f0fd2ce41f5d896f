package io.murmuration.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.StateMachine;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Provides a group's production codec to tests. It uses the serializers and Jackson modules of the
 * {@code application.conf} on the class path, through one local ActorSystem with daemon threads that all tests share.
 *
 * @since 0.2.0
 */
public final class ProductionCodec {

    private static final String SERIALIZATION_ONLY = """
            pekko {
              actor.provider = local
              extensions = []
              library-extensions = []
              loglevel = OFF
              stdout-loglevel = OFF
              daemonic = on
              jvm-shutdown-hooks = off
              coordinated-shutdown.run-by-jvm-shutdown-hook = off
            }
            """;

    private static @Nullable ActorSystem<Void> system;

    private ProductionCodec() {}

    /**
     * Creates the codec for a state machine.
     *
     * @param machine the state machine
     * @return the codec that a node would use
     * @throws IllegalArgumentException if a node would refuse to start the state machine
     */
    public static Codec of(StateMachine<?> machine) {
        try {
            return Murmuration.codec(system(), Group.of("test", machine));
        } catch (IllegalArgumentException refused) {
            throw new IllegalArgumentException(
                    refused.getMessage()
                            + " A test can name another codec with encoding(...), or none with withoutEncoding().",
                    refused);
        }
    }

    private static synchronized ActorSystem<Void> system() {
        if (system == null) {
            system = ActorSystem.create(Behaviors.empty(), "murmuration-testkit", localSettings());
        }
        return system;
    }

    /** The application's settings, for an ActorSystem without remoting and extensions. */
    static Config localSettings() {
        return ConfigFactory.parseString(SERIALIZATION_ONLY).withFallback(serializationSettings());
    }

    /** Skips unresolved settings: application.conf may refer to variables that only a deployment sets. */
    private static Config serializationSettings() {
        Config all = ConfigFactory.defaultOverrides()
                .withFallback(ConfigFactory.defaultApplication())
                .withFallback(ConfigFactory.defaultReferenceUnresolved())
                .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
        Config settings = ConfigFactory.defaultReference();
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
