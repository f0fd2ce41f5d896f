package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.Group;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Effects, rejections and empty replies are encoded, or refused when the group starts. */
class GroupTypesTest {
    private static final Releases RELEASES = new Releases();
    private static ActorSystem<Void> system;

    enum Reason {
        FULL,
        CLOSED {
            @Override
            public String toString() {
                return "closed";
            }
        }
    }

    sealed interface Notice {}

    record Mail(String to) implements Notice {}

    enum Bell implements Notice {
        RING
    }

    record Box<T>(T value) {}

    record Vague(Object value) {}

    interface Unsealed {}

    record Add(long amount) implements Command<Long> {}

    record Quiet() implements Command<Void> {}

    record Finish() implements Command<Done> {}

    record Maybe() implements Command<Optional<Done>> {}

    record Ping() implements Query<Done> {}

    record Nothing() implements Query<Void> {}

    record ByEnum() implements Command<Long>, Rejects<Reason> {}

    record ByFamily() implements Command<Void>, Rejects<Notice> {}

    record ByGeneric() implements Command<Long>, Rejects<Box<String>> {}

    record ByObject() implements Command<Long>, Rejects<Object> {}

    record ByVague() implements Command<Long>, Rejects<Vague> {}

    record ByUnsealed() implements Command<Long>, Rejects<Unsealed> {}

    record ByVoid() implements Command<Long>, Rejects<Void> {}

    record Ambiguous() implements Command<Box<Long>>, Rejects<Box<String>> {}

    @BeforeAll
    static void start() {
        system = RELEASES.system("");
    }

    @AfterAll
    static void stop() {
        RELEASES.close();
    }

    private static Codec client(Class<?> command, Class<?>... queries) {
        return GroupCodec.forClient(system, "g", Set.of(command), List.of(queries));
    }

    private static Codec emitting(Class<?> effect) {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .fold(Add.class, (sum, add) -> sum + add.amount())
                .emitting(effect)
                .covering(Add.class);
        return GroupCodec.forGroup(system, Group.of("g", machine));
    }

    private static void assertSurvives(Codec codec, Object... values) {
        for (Object value : values) {
            assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
        }
    }

    @Test
    void acceptsDoneAsAWholeReplyAndVoidOnlyForCommands() {
        assertSurvives(Releases.codec(system, 0L, Finish.class), new Finish(), Done.done());
        assertSurvives(client(Quiet.class, Ping.class), new Quiet(), Done.done());
        assertThatThrownBy(() -> client(Maybe.class)).hasMessageContaining("the reply of Maybe (element)");
        assertThatThrownBy(() -> client(Quiet.class, Nothing.class))
                .hasMessageContainingAll("The query Nothing declares a reply of type Void", "Done");
    }

    @Test
    void encodesRejectionsAndEffects() {
        assertSurvives(client(ByEnum.class), Reason.FULL, Reason.CLOSED);
        assertSurvives(client(ByFamily.class), new Mail("ann"), Bell.RING);
        assertSurvives(client(ByGeneric.class), new Box<>("why"));
        assertSurvives(emitting(Reason.class), Reason.FULL, Reason.CLOSED);
        assertSurvives(emitting(Notice.class), new Mail("ann"), Bell.RING);
        assertSurvives(emitting(String.class), "text");
    }

    @Test
    void refusesRejectionsThatCouldNotBeDecoded() {
        assertThatThrownBy(() -> client(ByObject.class))
                .hasMessageContaining("ByObject does not declare its rejection");
        assertThatThrownBy(() -> client(ByVoid.class)).hasMessageContaining("ByVoid does not declare its rejection");
        assertThatThrownBy(() -> client(ByVague.class)).hasMessageContaining("Vague.value has no specific type");
        assertThatThrownBy(() -> client(ByUnsealed.class))
                .hasMessageContainingAll("rejection of ByUnsealed", "Seal it");
    }

    @Test
    void aReplyAndARejectionMayShareAGenericClass() {
        Codec codec = client(Ambiguous.class);
        Box<Object> empty = new Box<>(null);

        assertThat(codec.encodeReply(empty, new Ambiguous()).manifest()).endsWith("Box<java.lang.Long>");
        assertThat(codec.encodeRejection(empty, new Ambiguous()).manifest()).endsWith("Box<java.lang.String>");
        assertSurvives(codec, new Box<>(7L));
        assertSurvives(codec, new Box<>("7"));
    }

    @Test
    void refusesEffectsThatCouldNotBeDecoded() {
        assertThatThrownBy(() -> emitting(Box.class)).hasMessageContaining("The effect Box is generic");
        assertThatThrownBy(() -> emitting(Vague.class)).hasMessageContaining("Vague.value has no specific type");
        assertThatThrownBy(() -> emitting(Object.class)).hasMessageContaining("Object is open to subclasses");
        assertThatThrownBy(() -> emitting(Unsealed.class)).hasMessageContainingAll("Unsealed", "Seal it");
    }
}
