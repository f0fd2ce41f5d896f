package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.Group;
import io.murmuration.actor.codec.CodecTypes;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Two versions of an application read each other's logs, snapshots and replies. */
class CodecUpgradeTest {
    private static ActorSystem<Void> system;

    /** The types as they were. */
    interface Before {
        record Lend(String book, String reader) implements Command<Long> {}
    }

    /** The types of the next version. */
    interface After {
        // sample component begins
        record Lend(String book, String reader, Optional<String> note, OptionalInt days) implements Command<Long> {}
        // sample component ends
    }

    /** Has a component that is not an Optional. */
    record Strict(String book, String reader, String note) implements Command<Long> {}

    /** Has an Optional that is not itself a component. */
    record Shelf(Map<String, Optional<String>> notes, List<Optional<String>> more) implements Command<Long> {}

    @BeforeAll
    static void start() {
        system = CodecUserTest.system("");
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(system);
    }

    private static Codec codec(Class<?> command) {
        return GroupCodec.forGroup(system, Group.of("g", CodecTypes.machine(0L, command)));
    }

    /** Decodes one version's bytes with the other version, as if the classes had the same name. */
    private static Object read(Class<?> as, Object written) {
        Encoded bytes = codec(written.getClass()).encode(written);
        return codec(as).decode(new Encoded(bytes.serializer(), as.getName(), bytes.bytes()));
    }

    @Test
    void anOptionalComponentIsEmptyInWhatWasWrittenWithoutIt() {
        assertThat(read(After.Lend.class, new Before.Lend("Emma", "ann")))
                .isEqualTo(new After.Lend("Emma", "ann", Optional.empty(), OptionalInt.empty()));
    }

    @Test
    void previousVersionReadsANewOptionalComponentOnlyIfItIsEmpty() {
        assertThat(read(Before.Lend.class, new After.Lend("Emma", "ann", Optional.empty(), OptionalInt.empty())))
                .isEqualTo(new Before.Lend("Emma", "ann"));
        assertThatThrownBy(() ->
                        read(Before.Lend.class, new After.Lend("Emma", "ann", Optional.empty(), OptionalInt.of(0))))
                .isInstanceOf(CodecException.class)
                .hasMessageContaining("\"days\"");
    }

    @Test
    void missingRequiredComponentIsRefused() {
        assertThatThrownBy(() -> read(Strict.class, new Before.Lend("Emma", "ann")))
                .isInstanceOf(CodecException.class)
                .hasMessageContaining("'note'");
    }

    @Test
    void emptyOptionalsInsideCollectionsAreKept() {
        Shelf shelf = new Shelf(Map.of("Emma", Optional.empty()), List.of(Optional.empty(), Optional.of("")));

        assertThat(read(Shelf.class, shelf)).isEqualTo(shelf);
    }
}
