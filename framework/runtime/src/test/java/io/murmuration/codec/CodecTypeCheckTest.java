package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.murmuration.Group;
import io.murmuration.actor.codec.CodecTypes;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import javax.tools.ToolProvider;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A type that cannot be encoded is reported when the group starts, with its location and a remedy. */
public class CodecTypeCheckTest {
    private static ActorSystem<Void> system;

    @BeforeAll
    static void start() {
        system = CodecUserTest.system("");
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(system);
    }

    private static void check(Object state, Class<?> family) {
        GroupCodec.forGroup(system, Group.of("shop", CodecTypes.machine(state, family)));
    }

    private static AbstractThrowableAssert<?, ? extends Throwable> assertRefused(Object state, Class<?> family) {
        return assertThatThrownBy(() -> check(state, family))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("The group \"shop\" cannot be started: ");
    }

    record Noted(List<CharSequence> notes) implements Command<Long> {}

    public record Supplied(Supplier<String> supplier) implements Command<Long> {}

    abstract static class Abstract {}

    record HoldsAbstract(Optional<Abstract> held) implements Command<Long> {}

    @Test
    void aComponentOfAnInterfaceThatIsNotSealedIsRefused() {
        assertRefused(0L, Supplied.class)
                .hasMessageContaining("Supplied.supplier")
                .hasMessageContaining("java.util.function.Supplier")
                .hasMessageContaining("not sealed")
                .hasMessageContaining("Seal it");
        assertRefused(0L, HoldsAbstract.class)
                .hasMessageContaining("HoldsAbstract.held")
                .hasMessageContaining("abstract class");
    }

    record Anything(Object value) implements Command<Long> {}

    @SuppressWarnings("rawtypes") // as a user may write it
    record RawList(List values) implements Command<Long> {}

    record AnyKey(Map<Object, Long> byKey) implements Command<Long> {}

    @Test
    void aComponentWithoutADefiniteTypeIsRefused() {
        assertRefused(0L, Anything.class).hasMessageContaining("Anything.value").hasMessageContaining("specific type");
        assertRefused(0L, RawList.class).hasMessageContaining("RawList.values").hasMessageContaining("specific type");
        assertRefused(0L, AnyKey.class).hasMessageContaining("AnyKey.byKey").hasMessageContaining("keys");
    }

    record Id(String text) {}

    record RecordKey(Map<Id, Long> byId) implements Command<Long> {}

    record OpenKey(Map<Supplier<String>, Long> bySupplier) implements Command<Long> {}

    @Test
    void theKeysOfAMapAreCheckedLikeItsValues() {
        assertThatCode(() -> check(0L, RecordKey.class)).doesNotThrowAnyException();
        assertRefused(0L, OpenKey.class).hasMessageContaining("OpenKey.bySupplier (key)");
    }

    record Ref(ActorRef<String> replyTo) implements Command<Long> {}

    @Test
    void anActorRefInACommandIsRefused() {
        assertRefused(0L, Ref.class).hasMessageContaining("Ref.replyTo").hasMessageContaining("ActorRef");
    }

    sealed interface Item {}

    static final class Books {
        record Sale(String title) implements Item {}
    }

    static final class Cars {
        record Sale(int wheels) implements Item {}
    }

    record Sell(Item item) implements Command<Long> {}

    @Test
    void twoPermittedTypesOfOneSimpleNameAreRefusedByTheirNames() {
        assertRefused(0L, Sell.class)
                .hasMessageContaining(Item.class.getName())
                .hasMessageContaining(Books.Sale.class.getName())
                .hasMessageContaining(Cars.Sale.class.getName())
                .hasMessageContaining("rename");
    }

    sealed interface Half {}

    non-sealed interface Open extends Half {}

    record Whole(Half half) implements Command<Long> {}

    @Test
    void aPermittedInterfaceThatIsOpenIsRefused() {
        assertRefused(0L, Whole.class).hasMessageContaining("Open").hasMessageContaining("not sealed");
    }

    record Generic<T>(T value) implements Command<Long> {}

    record Untyped<R>(String text) implements Command<R> {}

    record ObjectReply() implements Command<Object> {}

    record NumberReply() implements Command<Number> {}

    record CollectionReply() implements Command<Collection<Optional<Number>>> {}

    @Test
    void aReplyWithoutADefiniteTypeIsRefused() {
        assertRefused(0L, Generic.class).hasMessageContaining("Generic").hasMessageContaining("type parameters");
        assertRefused(0L, Untyped.class).hasMessageContaining("Untyped");
        assertRefused(0L, ObjectReply.class).hasMessageContaining("ObjectReply").hasMessageContaining("Command<Long>");
        assertRefused(0L, NumberReply.class).hasMessageContaining("the reply of NumberReply");
    }

    sealed interface Lists {}

    record Longs() implements Lists, Command<List<Long>> {}

    record Words() implements Lists, Command<List<String>> {}

    @Test
    void aGenericStateThatFitsTwoRepliesIsRefused() {
        assertRefused(List.of(), Lists.class).hasMessageContainingAll("Longs", "Words", "Wrap the state");
    }

    /** A node that knows only one of the requests must be able to read its reply, even if that is empty. */
    @Test
    void eachReplyHasTheTypeThatItsRequestDeclares() {
        Codec both = GroupCodec.forGroup(system, Group.of("shop", CodecTypes.machine(0L, Lists.class)));
        Map.of(new Longs(), 7L, new Words(), "7").forEach((request, element) -> {
            Codec alone = GroupCodec.forClient(system, "shop", List.of(request.getClass()), List.of());
            for (List<?> reply : List.<List<?>>of(List.of(), List.of(element), new CopyOnWriteArrayList<>())) {
                Encoded encoded = both.encodeReply(reply, request);
                assertThat(encoded).isEqualTo(alone.encode(reply));
                assertThat(both.copyReply(reply, request)).isEqualTo(reply);
                assertThat(both.copy(reply)).isEqualTo(reply);
            }
        });
    }

    @Test
    void aGenericStateThatNoCommandDeclaresIsRefused() {
        assertRefused(Map.of("a", 1L), CodecTypes.Change.class)
                .hasMessageContaining("The state is a")
                .hasMessageContaining("Wrap it in a record");
    }

    interface Persistent<K, V> extends Map<K, V> {}

    record Accounts(Persistent<String, Long> balances) implements Command<Long> {}

    @Test
    void aMapOfAKindThatJacksonCannotMakeIsRefusedByItsComponent() {
        assertRefused(0L, Accounts.class)
                .hasMessageContaining("Accounts.balances")
                .hasMessageContaining("Jackson module");
    }

    /** Encoded through its image, because Jackson could not construct its map. */
    static final class Book {
        private final Persistent<String, Long> balances;

        private Book(Persistent<String, Long> balances) {
            this.balances = balances;
        }

        @JsonValue
        Map<String, Long> image() {
            return Map.copyOf(balances);
        }

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Book of(Map<String, Long> image) {
            return new Book(new Balances(image));
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Book that && balances.equals(that.balances);
        }

        @Override
        public int hashCode() {
            return balances.hashCode();
        }
    }

    private static final class Balances extends AbstractMap<String, Long> implements Persistent<String, Long> {
        private final Map<String, Long> held;

        Balances(Map<String, Long> held) {
            this.held = Map.copyOf(held);
        }

        @Override
        public Set<Map.Entry<String, Long>> entrySet() {
            return held.entrySet();
        }
    }

    @Test
    void aStateThatIsEncodedAsAnImageIsTakenWhateverItHolds() {
        assertThatCode(() -> check(Book.of(Map.of("a", 1L)), CodecTypes.Change.class))
                .doesNotThrowAnyException();
    }

    record Forgetful(String kept, @JsonIgnore String lost) implements Command<Long> {}

    @Test
    void aComponentThatDoesNotComeBackIsRefusedByName() {
        assertRefused(0L, Forgetful.class).hasMessageContaining("Forgetful[\"lost\"]");
    }

    static final class Opaque {
        private final String secret;

        private Opaque(String first, String second) {
            this.secret = first + second.trim();
        }

        static Opaque of(String secret) {
            return new Opaque(secret, "");
        }

        @Override
        public String toString() {
            return secret;
        }
    }

    /** Has two constructors, neither of them public. */
    static final class Closed {
        private final String text;

        private Closed(String text, int times) {
            this.text = text.repeat(times);
        }

        private Closed(String text, String more) {
            this.text = text + more;
        }

        static Closed twice(String text) {
            return text.isEmpty() ? new Closed("", "") : new Closed(text, 2);
        }

        @Override
        public String toString() {
            return text;
        }
    }

    record HoldsClosed(Closed closed) implements Command<Long> {}

    @Test
    void aStateThatJacksonCannotBuildIsRefused() {
        assertRefused(Opaque.of("x"), CodecTypes.Change.class).hasMessageContaining("Opaque");
        assertRefused(Closed.twice("x"), CodecTypes.Change.class).hasMessageContaining("Closed");
        assertRefused(0L, HoldsClosed.class)
                .hasMessageContaining("HoldsClosed.closed")
                .hasMessageContaining("no constructor");
    }

    record Ledger(Map<String, Supplier<Long>> later) {}

    @Test
    void aStateWithAnUnusableComponentIsRefused() {
        assertRefused(new Ledger(Map.of()), CodecTypes.Change.class).hasMessageContaining("Ledger.later");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Tagged.class, name = "t"))
    interface Annotated {}

    record Tagged(int x) implements Annotated {}

    record UsesAnnotated(Annotated held, List<Annotated> more) implements Command<Long> {}

    @Test
    void aUsersOwnAnnotationsAreEnough() {
        assertThatCode(() -> check(0L, UsesAnnotated.class)).doesNotThrowAnyException();
    }

    @Test
    void acceptsARecordThatRejectsTheSampleIfTheMapperKnowsItsComponents() {
        assertThatCode(() -> check(0L, CodecTypes.Picky.class)).doesNotThrowAnyException();
    }

    @Test
    void aStateMayBeAnEnumOrAText() {
        assertThatCode(() -> check(CodecTypes.Color.GREEN, CodecTypes.Change.class))
                .doesNotThrowAnyException();
        assertThatCode(() -> check("text", CodecTypes.Change.class)).doesNotThrowAnyException();
    }

    /** Like Kotlin's data classes. With one parameter, Jackson reads a bare value, so only decoding fails. */
    @Test
    void namesTheCompilerFlagsIfAConstructorHasNoParameterNames(@TempDir Path directory) throws Exception {
        Path source = Files.writeString(directory.resolve("One.java"), """
                public final class One implements io.murmuration.machine.Command<Long> {
                    public final long a;
                    public One(long a) { this.a = a; }
                    public static final class Two implements io.murmuration.machine.Command<Long> {
                        public Two(long a, long b) {}
                    }
                }""");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()))
                .isZero();
        String remedy = " has no parameter names; compile with -parameters (javac) or -java-parameters (Kotlin).";

        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            Class<?> one = loader.loadClass("One");
            Object command = one.getConstructor(long.class).newInstance(1);
            var codec = GroupCodec.forGroup(system, Group.of("shop", CodecTypes.machine(0L, one)));

            assertRefused(0L, loader.loadClass("One$Two")).hasMessageContaining("Two" + remedy);
            assertThatThrownBy(() -> codec.encodeForLog(command)).hasMessageContaining("One" + remedy);
        }
    }

    @Test
    void acceptsARecursiveRecord() {
        assertThatCode(() -> check(new CodecTypes.Inner("a", Optional.empty()), CodecTypes.Rich.class))
                .doesNotThrowAnyException();
    }
}
