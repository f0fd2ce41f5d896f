package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.Group;
import io.murmuration.core.apply.entities.EntityHash;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.hash.Digest;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.KeyTree;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A replica's table encodes each entity with the group's codec. */
class EntityEncodingTest {
    private static final Meta META = new Meta(1, 1, Instant.EPOCH, Duration.ZERO);

    private static ActorSystem<Void> system;

    record Put(String key, String text) implements Command<Void> {}

    record Note(String text) {}

    record Memo(String body) {}

    record Notes(List<String> texts) {}

    /** Its constructor changes the text again when it is decoded. */
    record Growing(String text) {
        Growing {
            text = text.startsWith("!") ? text + "!" : text;
        }
    }

    record Tags(Optional<String> name) {}

    @SuppressWarnings("ArrayRecordComponent") // the point of the test
    record Bytes(byte[] content) {}

    /** All are equal, as with an {@code equals} that compares only an id. */
    record Draft(String text) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Draft;
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }

    sealed interface Order {}

    record None() implements Order {}

    record Placed(String item) implements Order {}

    @BeforeAll
    static void start() {
        system = CodecUserTest.system("");
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(system);
    }

    private static final class Table<E> {
        final StateMachine<Entities<E>> machine;
        final Codec codec;
        Entities<E> state;

        Table(ActorSystem<?> on, E initial, BiFunction<E, String, E> fold) {
            machine = Entities.startingFrom(initial, Put.class, Put::key)
                    .on(Put.class, (entity, put, meta) -> Applied.of(fold.apply(entity, put.text())))
                    .build();
            codec = GroupCodec.forGroup(on, Group.of("g", machine));
            state = RowTable.encoding(machine.initial(), codec);
        }

        Table<E> put(String key, String text) {
            state = machine.apply(state, new Put(key, text), META).state();
            return this;
        }

        /** Takes the only row of another release's table, as a snapshot would deliver it. */
        Table<E> reading(Table<?> other) {
            RowTable rows = RowTable.of(other.state);
            Row row = rows.cursor().next();
            state = RowTable.of(state)
                    .holding(List.of(new KeyTree.Node<>(row.key(), row.value(), 0)), rows.rowBytes())
                    .placedIn(state);
            return this;
        }

        byte[] hash() {
            Digest digest = new Digest();
            EntityHash.capture(state).addTo(digest, row -> {}, () -> false);
            return digest.finish();
        }
    }

    private static Table<Note> notes() {
        return new Table<>(system, new Note(""), (note, text) -> new Note(text));
    }

    @Test
    void anEntityThatEncodingWouldChangeIsRefused() {
        Table<Growing> table = new Table<>(system, new Growing(""), (entity, text) -> new Growing(text));

        assertThatThrownBy(() -> table.put("a", "!"))
                .hasMessageContaining("The entity a cannot be stored")
                .hasMessageContaining("would change");
    }

    @Test
    @SuppressWarnings("NullOptional") // it is decoded as an empty one
    void anEntityThatOnlyReadsTheSameIsRefusedToo() {
        Table<Tags> table = new Table<>(system, new Tags(Optional.of("none")), (tags, text) -> new Tags(null));
        assertThat(table.codec.encode(new Tags(null)))
                .as("as a command or reply")
                .isNotNull();

        assertThatThrownBy(() -> table.put("a", "x")).hasMessageContaining("would change");
    }

    @Test
    void theContentsDecideWhetherAFoldCreatesAnEntity() {
        Table<Draft> drafts = new Table<>(system, new Draft(""), (draft, text) -> new Draft(text));
        assertThat(drafts.put("a", "").put("b", "1").state.size()).isEqualTo(1);
        assertThat(drafts.state.find("b").orElseThrow().text()).isEqualTo("1");

        Table<Bytes> bytes =
                new Table<>(system, new Bytes(new byte[1]), (old, text) -> new Bytes(new byte[1 + text.length()]));
        assertThat(bytes.put("a", "").put("b", "1").state.size()).isEqualTo(1);
    }

    @Test
    void anEntityAboveTheLimitIsRefused() {
        assertThatThrownBy(() -> notes().put("a", "x".repeat(Row.VALUE_BYTES_MAX)))
                .hasMessageContaining("exceeds the limit");
    }

    @Test
    void aFoldThatModifiesItsEntityChangesNeitherTheInitialOneNorAnEarlierState() {
        Table<Notes> table = new Table<>(system, new Notes(new ArrayList<>()), (notes, text) -> {
            notes.texts().add(text);
            return notes;
        });
        Entities<Notes> earlier = table.put("a", "1").state;
        table.put("a", "2").put("b", "3");

        assertThat(earlier.find("a")).contains(new Notes(List.of("1")));
        assertThat(table.state.find("a")).contains(new Notes(List.of("1", "2")));
        assertThat(table.state.find("b")).contains(new Notes(List.of("3")));
        assertThat(table.codec.isImmutable(table.state)).isTrue();
        assertThatThrownBy(() -> table.machine.apply(table.machine.initial(), new Put("a", "1"), META))
                .as("as plain Java, which cannot copy it")
                .hasMessageContaining("has modified the initial entity");
    }

    @Test
    void anEntityMayBeASealedTypeOrAPlainValue() {
        assertThat(new Table<Order>(system, new None(), (order, item) -> new Placed(item))
                        .put("a", "tea")
                        .state
                        .find("a"))
                .contains(new Placed("tea"));
        assertThat(new Table<>(system, 0L, (count, text) -> count + 1)
                        .put("a", "")
                        .state
                        .find("a"))
                .contains(1L);
        assertThat(new Table<>(system, "none", (before, text) -> text)
                        .put("a", "")
                        .state
                        .find("a"))
                .contains("");
    }

    @Test
    void aPageEndsAfter64KiBButHasAtLeastOneEntity() {
        Table<Note> table = notes().put("a", "x".repeat(100_000));
        List.of("b", "c", "d").forEach(key -> table.put(key, "x".repeat(30_000)));

        Page<Note> first = table.state.page(KeyRange.all());
        assertThat(first.next()).contains("b");
        assertThat(table.state.page(KeyRange.all().continuingAt(first.next())).next())
                .contains("d");
    }

    @Test
    void theHashCoversKeysAndContents() {
        byte[] hash = notes().put("a", "1").put("b", "2").hash();

        assertThat(notes().put("b", "2").put("a", "0").put("a", "1").hash()).isEqualTo(hash);
        assertThat(notes().put("a", "1").put("b", "3").hash()).isNotEqualTo(hash);
        assertThat(notes().put("a", "1").put("c", "2").hash()).isNotEqualTo(hash);
    }

    @Test
    void aLaterReleaseReadsARenamedEntityThroughItsAlias() {
        Table<Note> old = notes().put("a", "1");
        Table<Memo> unaware = new Table<>(system, new Memo(""), (memo, text) -> memo).reading(old);
        assertThatThrownBy(() -> unaware.state.find("a")).hasMessageContaining("The entity a cannot be read");

        ActorSystem<Void> later = CodecUserTest.system("pekko.serialization.jackson.murmuration-cbor.aliases {\n\""
                + Memo.class.getName() + "\" = \"" + Note.class.getName() + "\"\n\"" + Memo.class.getName()
                + "#body\" = text }");
        try {
            Table<Memo> renamed = new Table<>(later, new Memo(""), (memo, text) -> memo).reading(old);
            assertThat(renamed.state.find("a")).contains(new Memo("1"));
            assertThat(renamed.hash()).isEqualTo(old.hash());
        } finally {
            ActorTestKit.shutdown(later);
        }
    }
}
