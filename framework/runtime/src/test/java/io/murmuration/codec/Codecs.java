package io.murmuration.codec;

import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.core.model.Codec;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.typed.ActorSystem;

/** Creates the codecs of plain state machines in one ActorSystem with the default configuration. */
final class Codecs implements AutoCloseable {
    private final ActorSystem<Void> system = CodecUserTest.system("");

    Codec of(Class<?> commands) {
        return of(0L, commands);
    }

    Codec of(Object initial, Class<?> commands) {
        return Releases.codec(system, initial, commands);
    }

    /** Runs the checks of a group's start, which must log a warning with this text once. */
    void expectWarning(Class<?> command, String text) {
        LoggingTestKit.warn(text).expect(system, () -> of(command));
    }

    CborSerializer cbor() {
        return CborSerializer.of(SerializerBindings.of(system).serialization());
    }

    @Override
    public void close() {
        ActorTestKit.shutdown(system);
    }
}
