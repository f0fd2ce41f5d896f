package io.murmuration.testkit;

import com.typesafe.config.Config;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.codec.SerializationSettings;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.StateMachine;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Provides a group's production codec to tests. It uses the serializers and Jackson modules of the
 * {@code application.conf} on the class path, through one local ActorSystem with daemon threads that all tests share.
 */
public final class ProductionCodec {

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
        return SerializationSettings.of(Thread.currentThread().getContextClassLoader());
    }
}
