package io.murmuration.codec;

import io.murmuration.Group;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.actor.cbor.Migrations;
import io.murmuration.actor.codec.CodecTypes;
import io.murmuration.core.model.Codec;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;

/** Starts an ActorSystem for each release of an application, because each has its own aliases and migrations. */
public final class Releases implements AutoCloseable {
    private final List<ActorSystem<Void>> systems = new ArrayList<>();

    /** In the entries, '~' stands for the name of the test class and a '$'. */
    public ActorSystem<Void> system(Class<?> test, String aliases, String migrations) {
        String config = Aliases.PATH + " {\n" + aliases + "\n}\n" + Migrations.PATH + " {\n" + migrations + "\n}";
        return system(config.replace("~", test.getName() + "$"));
    }

    public ActorSystem<Void> system(String config) {
        ActorSystem<Void> system = CodecUserTest.system(config + "\npekko.actor.provider = local");
        systems.add(system);
        return system;
    }

    public static Codec codec(ActorSystem<?> system, Object state, Class<?> commands) {
        return GroupCodec.forGroup(system, Group.of("g", CodecTypes.machine(state, commands)));
    }

    @Override
    public void close() {
        systems.forEach(ActorTestKit::shutdown);
    }
}
