package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.Group;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.spi.StateWrapper;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashSet;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A release reads its entities whatever the former initial entity was, and whichever class held their numbers. */
class ChangedEntitiesTest {
    private static final Releases RELEASES = new Releases();
    private static final byte[] KEY = {'a'};

    private static ActorSystem<Void> system;

    record Touch(String key) implements Command<Integer> {}

    record Placeholder(String mail) {}

    record User(String mail) {}

    record Counted<S>(long count, S content) implements StateWrapper<S> {
        @Override
        public Counted<S> withContent(S other) {
            return new Counted<>(count, other);
        }
    }

    @BeforeAll
    static void start() {
        system = RELEASES.system("");
    }

    @AfterAll
    static void stop() {
        RELEASES.close();
    }

    private static <E> StateMachine<Entities<E>> machine(E initial) {
        return Entities.startingFrom(initial, Touch.class, Touch::key)
                .on(Touch.class, (entity, touch, meta) -> Applied.of(entity, 0))
                .build();
    }

    private static Codec codec(Object initial) {
        return GroupCodec.forGroup(system, Group.of("g", machine(initial)));
    }

    private static Codec wrapped(Object initial) {
        return Releases.codec(system, new Counted<>(0, machine(initial).initial()), Touch.class);
    }

    @Test
    void aHeadIsReadWithoutTheWritersInitialEntity() {
        EncodedState head = codec(new Placeholder("")).encodeState(new Placeholder(""), 1_000);

        assertThat(codec(new User("a@b")).decodeHead(head)).isEqualTo(new User("a@b"));
        assertThat(codec(new Placeholder("new")).decodeHead(head)).isEqualTo(new Placeholder(""));
        assertThatThrownBy(
                        () -> Releases.codec(system, new User(""), Touch.class).decodeHead(head))
                .isInstanceOf(CodecException.class);
    }

    @Test
    void theWrappersAroundItAreKeptAndMustMatch() {
        Placeholder former = new Placeholder("");
        EncodedState head = wrapped(former).encodeState(new Counted<>(7, former), 1_000);
        EncodedState bare = codec(former).encodeState(former, 1_000);

        assertThat(wrapped(new User("a@b")).decodeHead(head)).isEqualTo(new Counted<>(7, new User("a@b")));
        assertThatThrownBy(() -> codec(new User("")).decodeHead(head)).isInstanceOf(CodecException.class);
        assertThatThrownBy(() -> wrapped(new User("")).decodeHead(bare)).isInstanceOf(CodecException.class);
    }

    record Longer(String mail, String name) {}

    @Test
    void theErrorForANewFieldRecommendsAnOptional() {
        Encoded shorter = codec(new User("")).encode(new User("a@b"));
        Encoded stored = new Encoded(shorter.serializer(), Longer.class.getName(), shorter.bytes());

        assertThatThrownBy(() -> codec(new Longer("", "")).decodeCell(KEY, stored))
                .hasMessageContainingAll("name", "Optional");
    }

    private static Object readAs(Object stored, Object initial) {
        return codec(initial).decodeCell(KEY, codec(stored).encodeEntity(stored));
    }

    @Test
    void aNumberIsReadAsTheDeclaredClassIfThatHoldsIt() {
        assertThat(readAs(7, 0L)).isEqualTo(7L);
        assertThat(readAs(7L, 0)).isEqualTo(7);
        assertThat(readAs((short) 7, 0.0)).isEqualTo(7.0);
        assertThat(readAs(0.1f, 0.0)).isEqualTo((double) 0.1f);
        assertThat(readAs(Long.MIN_VALUE, BigInteger.ZERO)).isEqualTo(BigInteger.valueOf(Long.MIN_VALUE));
        assertThat(readAs(19.99, BigDecimal.ZERO)).isEqualTo(new BigDecimal("19.99"));
        assertThat(codec(new User("")).decode(codec((short) 0).encode((short) 7)))
                .isEqualTo(7);

        assertThatThrownBy(() -> readAs(1L << 31, 0)).hasMessageContaining("would change");
        assertThatThrownBy(() -> readAs(Long.MAX_VALUE, 0.0)).hasMessageContaining("would change");
        assertThatThrownBy(() -> readAs(2.5, 0L)).hasMessageContaining("would change");
        assertThatThrownBy(() -> readAs(7L, new User(""))).hasMessageContaining("Declare the stored type again");
    }

    @Test
    void aMemberLacksOnlyTheWiderNumbers() {
        var wide = codec(0L).partsOfRows("/");
        Set<String> lacking = new HashSet<>(codec(0L).typeParts());
        lacking.removeAll(codec(0).typeParts());

        assertThat(lacking).isNotEmpty().containsExactlyInAnyOrderElementsOf(wide);
        assertThat(codec(0L).typeParts()).containsAll(codec(0).partsOfRows("/"));
    }
}
