package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.murmuration.Group;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.actor.cbor.RoundTrip;
import io.murmuration.actor.codec.CodecTypes;
import io.murmuration.codec.cbor.BlocksInput;
import io.murmuration.codec.cbor.BlocksOutput;
import io.murmuration.codec.cbor.CborTags;
import io.murmuration.codec.cbor.LargeContainers;
import io.murmuration.codec.cbor.Mutability;
import io.murmuration.codec.cbor.WriteMode;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.machine.Command;
import java.io.IOException;
import java.time.Instant;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** A value behaves the same after encoding and decoding, or it is refused with the path of its field. */
@SuppressWarnings({"JdkObsolete", "JavaUtilDate", "IdentityHashMapUsage", "ArrayRecordComponent"
}) // as users write them
class CodecFidelityTest {

    private static ActorSystem<Void> system;

    @BeforeAll
    static void start() {
        system = CodecUserTest.system("""
                pekko.actor.serialization-bindings {
                  "io.murmuration.codec.CodecFidelityTest$BoundToJackson" = jackson-cbor
                  "io.murmuration.codec.CodecFidelityTest$BoundKeys" = jackson-cbor
                }
                """);
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(system);
    }

    private static Codec codec(Object state, Class<?> commands) {
        return GroupCodec.forGroup(system, Group.of("g", CodecTypes.machine(state, commands)));
    }

    /** What the fold is given for a command. */
    @SuppressWarnings("unchecked") // decoded under the name of its class
    private static <C> C logged(C command) {
        Codec codec = codec(0L, command.getClass());
        return (C) codec.decode(codec.encodeForLog(command));
    }

    private static void assertRefused(Object command, String... words) {
        assertThatThrownBy(() -> logged(command))
                .isInstanceOf(Codec.CodecException.class)
                .hasMessageContainingAll(words);
    }

    private static <T> SortedSet<T> sorted(Comparator<? super T> order, List<T> elements) {
        TreeSet<T> set = new TreeSet<>(order);
        set.addAll(elements);
        return set;
    }

    record Tags(Set<String> tags) implements Command<Long> {}

    record Counts(Map<String, Long> counts) implements Command<Long> {}

    record Hashed(HashMap<String, Long> counts) implements Command<Long> {}

    @Test
    void keepsInsertionOrder() {
        Map<String, Long> counts = new LinkedHashMap<>();
        List.of("z", "a", "m").forEach(key -> counts.put(key, 1L));

        assertThat(logged(new Tags(new LinkedHashSet<>(counts.keySet()))).tags())
                .containsExactly("z", "a", "m");
        assertThat(logged(new Tags(counts.keySet())).tags()).containsExactly("z", "a", "m");
        assertThat(logged(new Counts(counts)).counts().keySet()).containsExactly("z", "a", "m");
        assertThat(logged(new Hashed(new LinkedHashMap<>(counts))).counts().keySet())
                .containsExactly("z", "a", "m");
    }

    @Test
    void keepsAccessOrder() {
        Map<String, Long> recent = new LinkedHashMap<>(16, 0.75f, true);
        List.of("a", "b").forEach(key -> recent.put(key, 1L));

        Map<String, Long> copy = logged(new Counts(recent)).counts();

        assertThat(copy.get("a")).isOne();
        assertThat(copy.keySet()).containsExactly("b", "a");
    }

    @Test
    void keepsAComparatorBehindAnUnmodifiableView() {
        Set<String> names = Collections.unmodifiableSet(sorted(String.CASE_INSENSITIVE_ORDER, List.of("Ann")));

        assertThat(logged(new Tags(names)).tags().contains("ANN")).isTrue();
    }

    record Ranked(SortedSet<String> names) implements Command<Long> {}

    record ByLength(Set<String> names) implements Command<Long> {
        ByLength {
            names = sorted(Comparator.comparingInt(String::length), List.copyOf(names));
        }
    }

    @Test
    void refusesAComparatorOfTheUsersUnlessTheConstructorRestoresIt() {
        assertRefused(
                new Ranked(sorted(Comparator.comparingInt(String::length), List.of())), "Ranked.names", "comparator");
        assertRefused(
                new Tags(sorted(Comparator.comparingInt(String::length), List.of("a"))), "Tags.tags", "comparator");
        assertThat(logged(new ByLength(Set.of("bbb", "zz"))).names()).containsExactly("zz", "bbb");
    }

    @Test
    void refusesAMapWithBehaviorOfItsOwn() {
        Map<String, Long> bounded = new LinkedHashMap<>() {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
                return size() > 2;
            }
        };

        assertRefused(new Counts(bounded), "Counts.counts");
        assertRefused(new Counts(new IdentityHashMap<>(Map.of("a", 1L))), "Counts.counts", "IdentityHashMap");
    }

    record Register(String name) implements Command<Long> {
        Register {
            if (name.isEmpty()) {
                throw new IllegalArgumentException("a name is needed");
            }
            name = name.strip();
        }
    }

    record Scaled(long cents) implements Command<Long> {
        Scaled {
            cents = cents < 10 ? cents : cents * 100;
        }
    }

    @Test
    void refusesAPlainRecordWhoseConstructorRejectsOrChangesItsOwnResult() {
        assertRefused(new Register(" "), "Register", "a name is needed");
        assertRefused(new Scaled(20), "Scaled.cents was 2000 and came back as 200000");
        assertThat(logged(new Register(" ann "))).isEqualTo(new Register("ann"));
    }

    static class Animal {
        String name = "";
    }

    static final class Dog extends Animal {}

    record Adopt(List<Animal> animals) implements Command<Long> {}

    record Amount(Number value) implements Command<Long> {}

    record Due(Date at) implements Command<Long> {}

    @Test
    void preservesOrRefusesAClassThatTheDeclaredTypeDoesNotDetermine() {
        java.sql.Timestamp stamp = java.sql.Timestamp.valueOf("2024-03-01 10:00:00.123456789");

        assertRefused(new Adopt(List.of(new Animal(), new Dog())), "Adopt.animals[1]", "Dog");
        assertRefused(new Amount(5L), "Amount.value", "java.lang.Long", "java.lang.Integer");
        assertRefused(new Due(new java.sql.Date(0)), "Due.at", "java.sql.Date");
        assertThat(logged(new Amount(5)).value()).isEqualTo(5);
        assertThat(logged(new Due(stamp)).at()).isEqualTo(stamp).isInstanceOf(java.sql.Timestamp.class);
    }

    record Match(Pattern pattern) implements Command<Long> {}

    record Alarm(java.sql.Time at) implements Command<Long> {}

    record Remind(Calendar at) implements Command<Long> {}

    @Test
    void refusesWhatJacksonsDefaultsWouldAlter() {
        assertRefused(new Match(Pattern.compile("a", Pattern.CASE_INSENSITIVE)), "Match.pattern", "flags");
        assertRefused(new Alarm(new java.sql.Time(1_500)), "Alarm.at");
        assertRefused(new Remind(Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo"))), "Remind.at");
        assertThat(logged(new Match(Pattern.compile("(?i)a")))
                        .pattern()
                        .matcher("A")
                        .matches())
                .isTrue();
    }

    record BoundToJackson(Set<String> names) implements Command<Long> {}

    @Test
    void checksValuesOfPekkosSerializersToo() {
        assertRefused(new BoundToJackson(sorted(String.CASE_INSENSITIVE_ORDER, List.of("a"))), "BoundToJackson.names");
        assertThat(logged(new BoundToJackson(Set.of("a", "b"))).names()).containsOnly("a", "b");
    }

    record Owner(String name) {}

    record BoundKeys(Set<Owner> owners) implements Command<Long> {}

    @Test
    void theKeysOfAHashMapAreAcceptedAlsoAfterASnapshotHasRestoredIt() {
        Map<Owner, Long> original = new HashMap<>(Map.of(new Owner("a"), 1L, new Owner("b"), 2L));
        Map<Owner, Long> restored = new LinkedHashMap<>(original);

        assertThat(logged(new BoundKeys(original.keySet())).owners()).isEqualTo(original.keySet());
        assertThat(logged(new BoundKeys(restored.keySet())).owners()).isEqualTo(original.keySet());
        assertRefused(new BoundKeys(new LinkedHashSet<>(original.keySet())), "BoundKeys.owners");
    }

    static final class Window extends AbstractList<Long> {
        private final List<Long> values = new ArrayList<>();
        private final int capacity;

        Window() {
            this(10);
        }

        Window(int capacity) {
            this.capacity = capacity;
        }

        @Override
        public boolean add(Long value) {
            return values.size() < capacity && values.add(value);
        }

        @Override
        public Long get(int index) {
            return values.get(index);
        }

        @Override
        public int size() {
            return values.size();
        }
    }

    record Recent(Window window) implements Command<Long> {}

    @Test
    void refusesAListOfTheUsersThatWouldLoseAConstant() {
        assertRefused(new Recent(new Window(2)), "Recent.window.capacity");
        assertThat(logged(new Recent(new Window())).window()).isEmpty();
    }

    record Echo(String text) implements Command<String> {}

    @Test
    void keepsATextThatIsCutInsideAnEmoji() {
        String cut = "ok\uD83D\uDE00".substring(0, 3);
        Codec codec = codec("", Echo.class);

        assertThat(logged(new Echo(cut)).text()).isEqualTo(cut);
        assertThat(codec.decode(codec.encode(cut))).isEqualTo(cut);
        assertThat(codec.decodeState(codec.encodeState(cut, 100))).isEqualTo(cut);
    }

    record Replace(byte[] key) implements Command<byte[]> {}

    @Test
    void sharesNoArrayWithAValueOrItsCopy() {
        Codec codec = codec(0L, Replace.class);
        byte[] key = {1, 2, 3};
        Encoded encoded = codec.encode(key);

        Arrays.fill(key, (byte) 0);
        Arrays.fill((byte[]) codec.decode(encoded), (byte) 0);

        assertThat((byte[]) codec.decode(encoded)).containsExactly(1, 2, 3);
    }

    @Test
    void marksACommandOnlyIfItNeedsTheTaggedEncoding() {
        Codec codec = codec(0L, Tags.class);
        Encoded unordered = codec.encodeForLog(new Tags(Set.of("b", "a")));
        Encoded ordered = codec.encodeForLog(new Tags(new LinkedHashSet<>(List.of("b", "a"))));
        Encoded sorted = codec.encodeForLog(new Tags(new TreeSet<>(List.of("b", "a"))));

        assertThat(unordered.manifest()).isEqualTo(Tags.class.getName());
        assertThat(CborTags.mayOccurIn(unordered.bytes())).isFalse();
        assertThat(List.of(ordered, sorted)).allMatch(each -> each.manifest().equals(Tags.class.getName() + ";tagged"));
        assertThat(((Tags) codec.decode(ordered)).tags()).containsExactly("b", "a");
        assertThat(((Tags) codec.decode(sorted)).tags()).isInstanceOf(TreeSet.class);
    }

    record ListNames() implements Command<Set<String>> {}

    @Test
    void aDecoderWithoutTagsReadsATaggedReplyAsItAlwaysDid() throws IOException {
        Codec codec = codec(0L, ListNames.class);
        Encoded reply = codec.encode(new LinkedHashSet<>(List.of("b", "a")));
        ObjectMapper plain =
                CborSerializer.of(SerializerBindings.of(system).serialization()).plainMapper();

        assertThat(reply.manifest()).isEqualTo("java.util.Set<java.lang.String>");
        assertThat(plain.readerFor(plain.getTypeFactory().constructFromCanonical(reply.manifest()))
                        .<Set<String>>readValue(reply.bytes()))
                .containsOnly("a", "b");
    }

    record Histogram() implements Command<Map<Integer, Long>> {}

    @Test
    void aGenericStateIsNotDecodedWithTheTypeArgumentsOfAReply() {
        Codec codec = codec(Map.of(), Histogram.class);
        for (Object state : List.of(Map.of(7L, 500L), Map.of("a", List.of(Optional.of(1))), Map.of(1, 2L), Map.of())) {
            assertThat(codec.decodeState(codec.encodeState(state, 1_000))).isEqualTo(state);
        }
        assertThatThrownBy(() -> codec.encodeState(Map.of(7L, new Animal()), 1_000))
                .isInstanceOf(Codec.CodecException.class);
        EncodedState forged = new EncodedState(
                CborSerializer.IDENTIFIER, "java.util.List<java.io.File>", Blocks.of(new byte[] {(byte) 0x80}));
        assertThatThrownBy(() -> codec.decodeState(forged))
                .hasMessageContaining("is not a command, reply or state type");
    }

    /** Writes only the names, so the note is lost. */
    static final class Roster {
        final List<String> names;
        final String note;

        Roster(List<String> names, String note) {
            this.names = names;
            this.note = note;
        }

        @JsonValue
        List<String> image() {
            return names;
        }

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Roster of(List<String> image) {
            return new Roster(image.stream().distinct().toList(), "");
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Roster that && note.equals(that.note);
        }

        @Override
        public int hashCode() {
            return note.hashCode();
        }
    }

    @Test
    void aStateWithItsOwnFormatIsComparedByEncodingAgainAndByItsEquals() {
        Codec codec = codec(Roster.of(List.of()), Tags.class);
        Function<Roster, String> failure =
                state -> codec.encodeAndVerifyState(state, 1_000).failure();

        assertThat(failure.apply(new Roster(List.of("a", "b"), ""))).isNull();
        assertThat(failure.apply(new Roster(List.of("a", "a"), ""))).contains("had 2 elements and came back with 1");
        assertThat(failure.apply(new Roster(List.of("a"), "kept"))).contains("Roster.note was \"kept\"");
    }

    record Note(Optional<String> text) implements Command<Long> {}

    @Test
    @SuppressWarnings("NullOptional") // as users write it
    void aNullOptionalIsEmptyInACommandAndRefusedInAState() {
        assertThat(logged(new Note(null)).text()).isEmpty();
        assertThat(codec(new Note(Optional.empty()), Tags.class)
                        .encodeAndVerifyState(new Note(null), 1_000)
                        .failure())
                .contains("Note.text was null");
    }

    record Documents(Map<Long, byte[]> byId, List<String> titles) {}

    @Test
    void theCopyThatVerifiesALargeStateSharesItsElements() throws IOException {
        Map<Long, byte[]> byId = new TreeMap<>(Comparator.reverseOrder());
        LongStream.range(0, 100).forEach(id -> byId.put(id, new byte[1_000]));
        Documents state = new Documents(
                byId, LongStream.range(0, 20_000).mapToObj(id -> "t" + id).toList());
        CborSerializer cbor = CborSerializer.of(SerializerBindings.of(system).serialization());
        CborMapping form = cbor.form(cbor.mapper().constructType(Documents.class));
        BlocksOutput bytes = new BlocksOutput(Long.MAX_VALUE);
        LargeContainers large = new LargeContainers(bytes::size, cbor.roundTrip());
        form.write(state, WriteMode.TAGGED, bytes, large);

        Blocks written = bytes.written();
        Documents copy = (Documents) form.read(() -> new BlocksInput(written), large);

        assertThat(copy.byId()).isNotSameAs(byId);
        assertThat(copy.byId().get(42L)).isSameAs(byId.get(42L));
        assertThat(copy.titles().get(19_999)).isSameAs(state.titles().get(19_999));
    }

    @Test
    void tellsMutableValuesFromImmutableOnes() {
        assertThat(List.<Object>of(
                        1L,
                        new Tags(Set.of("a")),
                        TreePMap.singleton("a", List.of(Instant.EPOCH)),
                        Optional.of(new Counts(Collections.unmodifiableMap(new TreeMap<>())))))
                .allMatch(Mutability::isImmutable);
        assertThat(List.<Object>of(
                        new Tags(new HashSet<>()),
                        Map.of("a", new ArrayList<>()),
                        TreePMap.singleton("a", new BitSet()),
                        new Replace(new byte[1]),
                        List.of(new Animal()),
                        Optional.of(new Due(new Date(0)))))
                .noneMatch(Mutability::isImmutable);
    }

    record Jobs(Queue<String> waiting) implements Command<Long> {}

    @Test
    void refusesAQueueWithBehaviorOfItsOwn() {
        assertRefused(new Jobs(new ArrayBlockingQueue<>(2)), "Jobs.waiting", "ArrayBlockingQueue");
        assertRefused(new Jobs(Collections.asLifoQueue(new ArrayDeque<>())), "Jobs.waiting");
    }

    record Drawings(Collection<List<CodecTypes.Shape>> all) implements Command<Long> {}

    @Test
    void aViewOfAMapKeepsTheDeclaredTypeOfItsElements() {
        Map<String, List<CodecTypes.Shape>> byName =
                new LinkedHashMap<>(Map.of("a", List.of(new CodecTypes.Circle(1))));

        assertThat(logged(new Drawings(byName.values())).all()).containsExactly(List.of(new CodecTypes.Circle(1)));
    }

    @Test
    void aReplyThatIsAViewIsNotShared() {
        Codec codec = codec(0L, Tags.class);

        assertThat(codec.isShareable(Collections.unmodifiableList(new ArrayList<>())))
                .isFalse();
        assertThat(codec.isShareable(List.of("a"))).isTrue();
    }

    @Test
    void elementsThatDifferOnlyInTheValuesOfAMapHaveDifferentHashes() {
        RoundTrip.Comparison comparison =
                CborSerializer.of(SerializerBindings.of(system).serialization()).roundTrip().new Comparison();

        assertThat(LongStream.range(0, 1_000)
                        .mapToInt(i -> comparison.hash(new Counts(Map.of("host", i)), 8))
                        .distinct()
                        .count())
                .isEqualTo(1_000);
    }

    record Cell(int x, int y) {
        @Override
        public String toString() {
            return x + ":" + y;
        }
    }

    @JsonDeserialize(using = GridReader.class)
    record Grid(Map<Cell, Long> cells) {}

    static final class GridReader extends JsonDeserializer<Grid> {
        @Override
        public Grid deserialize(JsonParser in, DeserializationContext context) throws IOException {
            Map<Cell, Long> cells = new HashMap<>();
            JsonNode stored = context.readTree(in).get("cells");
            stored.fieldNames()
                    .forEachRemaining(key -> cells.put(
                            new Cell(key.charAt(0) - '0', key.charAt(2) - '0'),
                            stored.get(key).asLong()));
            return new Grid(cells);
        }
    }

    @Test
    void aStateWhoseOwnDeserializerReadsItsKeysFromTextKeepsThatForm() {
        Grid grid = new Grid(Map.of(new Cell(1, 2), 3L));
        Codec codec = codec(grid, Tags.class);

        assertThat(codec.decodeState(codec.encodeState(grid, 1_000))).isEqualTo(grid);
    }

    @Test
    void aLaterReplicaGetsTheInitialStateAsItWasOrIsRefused() {
        Counts counts = new Counts(new HashMap<>());
        Tags byLength = new Tags(sorted(Comparator.comparingInt(String::length), List.of()));
        Codec ofCounts = codec(counts, Tags.class);
        Codec ofTags = codec(byLength, Tags.class);
        InitialStates.unshared(counts, ofCounts).counts().put("a", 1L);
        InitialStates.unshared(byLength, ofTags).tags().add("a");

        assertThat(InitialStates.unshared(counts, ofCounts).counts()).isEmpty();
        assertThat(InitialStates.unshared(counts, ofCounts).counts()).isExactlyInstanceOf(HashMap.class);
        assertThatThrownBy(() -> InitialStates.unshared(byLength, ofTags)).hasMessageContaining("applied to it twice");
    }
}
