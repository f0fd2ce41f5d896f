package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.machine.Command;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.PMap;

/** A definition that cannot work, or would expose more than it names, is refused before the port opens. */
final class DefinitionTest {
    record Untyped(List<Object> values) implements Command<Void> {}

    record Open(Runnable action) implements Command<Void> {}

    record Named(Class<?> type) implements Command<Void> {}

    record Tree() implements Command<JsonNode> {}

    record Keyed(Map<Everything.Point, String> map) implements Command<Void> {}

    record Twice(Optional<Optional<String>> value) implements Command<Void> {}

    record Unsortable(SortedSet<Everything.Point> points) implements Command<Void> {}

    record Persistent(PMap<String, String> map) implements Command<Void> {}

    record Hidden(@JsonIgnore String password) implements Command<Void> {}

    record Growing<T>(Optional<Growing<List<T>>> next) {}

    record Endless(Growing<String> value) implements Command<Void> {}

    sealed interface Event {}

    record Typed(String type) implements Event {}

    record Publish(Event event) implements Command<Void> {}

    sealed interface Step extends Command<Void> {}

    record Allowed() implements Step {}

    record Expire() implements Step {}

    record Batch(List<Step> steps) implements Command<Void> {}

    record Peek() implements Command<Optional<Expire>> {}

    record Docs() implements Command<Void> {}

    static Stream<Arguments> refused() {
        return Stream.of(
                arguments(Untyped.class, "Untyped.values[], of the type java.lang.Object"),
                arguments(Open.class, "Open.action, of the type java.lang.Runnable"),
                arguments(Named.class, "Named.type, of the type java.lang.Class"),
                arguments(Tree.class, "the reply of Tree"),
                arguments(Keyed.class, "Use a list of records"),
                arguments(Twice.class, "Wrap the inner Optional"),
                arguments(Unsortable.class, "SortedSet of Comparables"),
                arguments(Persistent.class, "Declare a Map"),
                arguments(Hidden.class, "ignore its component password"),
                arguments(Endless.class, "grow without end"),
                arguments(Publish.class, "Typed has a component of that name"),
                arguments(Step.class, "Name each of [Allowed, Expire]"),
                arguments(Batch.class, "would expose Expire through Batch.steps[](Expire)"),
                arguments(Peek.class, "would expose Expire through the reply of Peek"),
                arguments(Allowed.class, "already exposes Allowed"),
                arguments(Docs.class, "Choose another with HttpApi.named"));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void refusesAType(Class<? extends Command<?>> type, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestNode.empty(TestNode.COUNTERS, "")
                        .command(Allowed.class)
                        .command(type)
                        .bind())
                .withMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({
        "token-file = a, murmuration.http.token-file is not a known setting",
        "port = 65536, murmuration.http.port is 65536",
        "port = many, port has type STRING",
        "wait-max = 10 ms, It must be 1 to 3600",
        "tls.key = a, Set both",
        "origins = [shop.example], is not an origin",
        "tokens-file = missing, (murmuration.http.tokens-file) is not valid"
    })
    void refusesASetting(String setting, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(TestNode.api(setting)::bind)
                .withMessageContaining(message);
    }

    @Test
    void refusesATypeThatTheGroupHasNoFunctionFor() {
        assertThatIllegalArgumentException()
                .isThrownBy(TestNode.api("").command(Allowed.class)::bind)
                .withMessageContaining("Add .on(Allowed.class");
        assertThatIllegalArgumentException()
                .isThrownBy(TestNode.api("").query(JobQueue.Length.class)::route)
                .withMessageContaining("Add .answering(Length.class");
    }

    @Test
    void refusesACheckThatWouldNeverRun() {
        assertThatIllegalArgumentException()
                .isThrownBy(TestNode.api("").checking(Counters.SecretReset.class, reset -> {})::bind)
                .withMessageContaining("would never run");
    }

    @Test
    void refusesAChangeAfterTheStartAndAPortInUse() throws IOException {
        HttpApi api = TestNode.api("docs = off");
        try (HttpServer server = api.bind()) {
            assertThatIllegalStateException().isThrownBy(() -> api.authorizing((caller, request) -> false));
            assertThatIllegalStateException()
                    .isThrownBy(TestNode.api("port = " + server.port())::bind)
                    .withMessageContaining("Choose a free port");
            assertThat(Wire.get(server.port(), "/openapi.json").status()).isEqualTo(404);
            assertThat(Wire.get(server.port(), "/docs/").status()).isEqualTo(404);
        }
    }
}
