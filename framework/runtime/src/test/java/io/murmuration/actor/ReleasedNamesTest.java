package io.murmuration.actor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Programs and configurations that name the classes of the release keep working. */
@SuppressWarnings("deprecation")
final class ReleasedNamesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    sealed interface Change extends Command<Long> {}

    record Add(long amount) implements Change {}

    private final Group<Long> group = Group.of(
            "released",
            StateMachine.startingFrom(0L)
                    .fold(Add.class, (count, add) -> count + add.amount())
                    .covering(Change.class));

    private final ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("""
                    murmuration {
                      node = n1, members = [n1], election-timeout = 100 ms
                      journal-plugin = pekko.persistence.testkit.journal
                      snapshot-plugin = pekko.persistence.testkit.snapshotstore.pluginid
                      loops.executor = "io.murmuration.actor.Loops$Configurator"
                      machine-dispatcher.executor = "io.murmuration.actor.Folds$Configurator"
                    }
                    pekko.actor.provider = local
                    pekko.actor.serializers {
                      murmuration-wire = "io.murmuration.actor.WireSerializer"
                      murmuration-record = "io.murmuration.actor.RecordSerializer"
                      murmuration-cbor = "io.murmuration.actor.CborSerializer"
                      murmuration-blocks = "io.murmuration.actor.BlocksSerializer"
                    }
                    """)
            .withFallback(PersistenceTestKitPlugin.config())
            .withFallback(PersistenceTestKitSnapshotPlugin.config())
            .withFallback(ConfigFactory.load()));

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aGroupRunsOnTheReleasedExecutorsAndSerializers() {
        Node node = new Node(kit.system());
        Replica<Long> replica = node.start(group);

        assertThat(replica.ask(new Add(5), TIMEOUT)).succeedsWithin(TIMEOUT).isEqualTo(5L);
        assertThat(node.stop("released")).succeedsWithin(TIMEOUT);
        assertThat(node.start(group).ask(new Add(2), TIMEOUT))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(7L);
        assertThat(node.failed()).isEmpty();
    }

    @Test
    void theReleasedCodecWritesTheSameBytesAsThePublicOne() {
        UserCodec released = (UserCodec) UserCodec.forGroup(kit.system(), group);
        Codec current = Murmuration.codec(kit.system(), group);

        assertThat(released.encode(new Add(3))).isEqualTo(current.encode(new Add(3)));
        assertThat(released.decode(current.encode(new Add(3)))).isEqualTo(new Add(3));
        assertThat(released.decodeState(released.encodeState(9L, 1_000))).isEqualTo(9L);
        assertThat(released.types()).isEqualTo(current.types());
        assertThat(released.replyShape()).isEqualTo(current.replyShape());
    }
}
