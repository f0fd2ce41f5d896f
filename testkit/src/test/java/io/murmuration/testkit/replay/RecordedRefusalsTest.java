package io.murmuration.testkit.replay;

import static io.murmuration.testkit.replay.Application.Trait.ENTITIES;
import static io.murmuration.testkit.replay.Application.Trait.FEED;
import static io.murmuration.testkit.replay.Application.Trait.MUTABLE;
import static io.murmuration.testkit.replay.Application.Trait.REFUSES_KEYS;
import static io.murmuration.testkit.replay.Application.Trait.SHARD;
import static io.murmuration.testkit.replay.Application.Trait.STRICT;
import static io.murmuration.testkit.replay.Application.Trait.TABLES;

import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.testkit.replay.Application.Trait;
import io.murmuration.testkit.replay.Programs.Do;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.helpers.MessageFormatter;

/**
 * Runs each cause of a refusal from each origin in a new group. The recording has what the leader logs, replies and
 * warns, and what stays pending. It shows what a release does, which need not be desirable. See {@link Recordings}.
 */
@Tag("extended")
@Tag("cpu")
@SuppressWarnings("UnnecessaryLambda") // short names keep the tables readable
final class RecordedRefusalsTest {
    private static final Predicate<Application> ANY = application -> true;
    private static final Predicate<Application> SENDS =
            application -> application.hasEntities() || application.isSharded();
    private static final Predicate<Application> HAS_TABLES = application -> application.has(TABLES);

    /**
     * Makes the entity {@code b} run a program.
     *
     * @param marker occurs in the line of the entry that runs it, and in no earlier one
     */
    private record Origin(String name, Predicate<Application> applies, String key, String prefix, String marker) {}

    /**
     * A program that may be refused.
     *
     * @param setup an instruction that the caller's command runs first
     * @param condition begins just before the program's dry run
     */
    private record Cause(
            String name,
            Predicate<Application> applies,
            String setup,
            String program,
            Consumer<LeaderScript> condition) {
        Cause(String name, Predicate<Application> applies, String setup, String program) {
            this(name, applies, setup, program, leader -> {});
        }
    }

    private static final List<Origin> ORIGINS = List.of(
            new Origin("a caller", ANY, "b", "", "[b;"),
            new Origin("a timer", ANY, "b", "timer t 0 > ", "tick"),
            new Origin("an effect's result", ANY, "b", "emit q > ", "completes"),
            new Origin("a sent command", SENDS, "a", "send b > ", "[b;"),
            new Origin("a request", HAS_TABLES, "a", "request b > ", "Request"),
            new Origin("an answer", HAS_TABLES, "b", "request a > answer > ", "Response"));

    private static final List<Cause> CAUSES = List.of(
            new Cause("a rejection", ANY, "", "add 1, reject"),
            new Cause("an exception", ANY, "", "add 1, throw"),
            new Cause("an error", ANY, "", "overflow"),
            new Cause("an unreadable command", ANY, "", "unreadable"),
            new Cause("a full queue", ANY, "emit stuck 2", "emit stuck"),
            new Cause("a queue at twice its limit", SENDS, "emit stuck 4", "emit stuck"),
            new Cause("a full backlog", ANY, "emit stuck 20", "emit other"),
            new Cause(
                    "the backlog's ceiling",
                    application -> application.has(STRICT) && SENDS.test(application),
                    "emit stuck 1080",
                    "cancel none, emit other, send c, send c"),
            new Cause("a full heap", ANY, "", "timer late 5000", leader -> leader.fillHeap(100)),
            new Cause("a full heap without growth", ANY, "", "timer ballast 9000", leader -> leader.fillHeap(100)),
            new Cause("rows in a full heap", HAS_TABLES, "", "fill text 3", leader -> leader.fillHeap(100)),
            new Cause("rows in an overfull heap", HAS_TABLES, "", "fill text 3", leader -> leader.fillHeap(130)),
            new Cause("a large sent command", SENDS, "", "send c > *5000"),
            new Cause("a request", HAS_TABLES, "", "request c"),
            new Cause("a large request", HAS_TABLES, "", "request c > *2100"),
            new Cause("a large reply", HAS_TABLES, "", "reply *5000"),
            new Cause("an invalid receiver", Application::hasEntities, "", "send"),
            new Cause("an unstorable effect", ANY, "", "emit other > unstorable"),
            new Cause("an unstorable request", HAS_TABLES, "", "request c > unstorable"),
            new Cause("an event", ANY, "", "publish small"),
            new Cause("a large event", ANY, "", "publish *123000"),
            new Cause("an unstorable event", ANY, "", "publish unstorable"),
            new Cause("an unstorable entity", Application::hasEntities, "", "note unstorable"),
            new Cause("a row", HAS_TABLES, "", "put p"),
            new Cause("a large row", HAS_TABLES, "", "fill *132000"),
            new Cause("an invalid row key", HAS_TABLES, "", "put"),
            new Cause("a full queue and a large sent command", SENDS, "emit stuck 4", "emit stuck, send c > *5000"),
            new Cause(
                    "all limits at once",
                    HAS_TABLES,
                    "emit stuck 4",
                    "put p, emit stuck, publish *123000, send c > *5000",
                    leader -> leader.fillHeap(130)),
            new Cause("a full queue and a large event", ANY, "emit stuck 4", "emit stuck, publish *123000"),
            new Cause("a reply that is too large to send", ANY, "", "add 1, reply *140000"));

    private static final List<Cause> CAUSES_OF_CALLS = List.of(
            new Cause("a called fold that rejects", ANY, "", "add 1, call b/c > reject"),
            new Cause("a called fold that throws", ANY, "", "add 1, call b/c > throw"),
            new Cause("a call to another partition", ANY, "", "add 1, call c"),
            new Cause("a call to a running fold", ANY, "", "add 1, call b"),
            new Cause("a call with an invalid key", ANY, "", "add 1, call"),
            new Cause("a called fold with a full queue", ANY, "emit stuck 4", "call b/c > emit stuck"));

    private final List<String> transcript = new ArrayList<>();

    static Stream<Arguments> groups() {
        return Stream.of(
                Arguments.of("plain", Set.of(FEED)),
                Arguments.of("plain-strict", Set.of(FEED, STRICT, REFUSES_KEYS)),
                Arguments.of("shard-plain", Set.of(SHARD, FEED)),
                Arguments.of("tables", Set.of(TABLES, FEED)),
                Arguments.of("tables-strict", Set.of(TABLES, FEED, STRICT, REFUSES_KEYS)),
                Arguments.of("shard-tables", Set.of(TABLES, FEED, SHARD)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("groups")
    void aLeaderRefusesAsRecorded(String name, Set<Trait> traits) throws IOException {
        Application application = Application.of(traits);
        BiConsumer<String, Consumer<LeaderScript>> cell =
                (title, script) -> run(title, new LeaderScript(application, false), script);
        for (Cause cause : CAUSES) {
            for (Origin origin : ORIGINS) {
                if (cause.applies().test(application) && origin.applies().test(application)) {
                    cell.accept(cause.name() + ", from " + origin.name(), leader -> provoke(leader, cause, origin));
                }
            }
        }
        cell.accept(
                "too many keys",
                leader -> IntStream.of(0, 1, 2, 3, 4, 5, 5, 0)
                        .forEach(at -> leader.runOnce("add 1", "x".repeat(250) + at)));
        cell.accept("a key in a full heap", leader -> {
            leader.fillHeap(100);
            leader.runOnce("reply done", "key");
        });
        cell.accept("too many bytes of events", leader -> leader.run("b", "publish *120000 35"));
        cell.accept("a migration that throws", leader -> leader.activate(5));
        cell.accept("an unknown machine version", leader -> leader.activate(6));
        if (application.hasEntities()) {
            cell.accept(
                    "an unreadable entity",
                    leader -> leader.run("b", "note unreadable, timer t 0, emit q, send b > add 1", "add 1"));
        }
        if (SENDS.test(application)) {
            cell.accept(
                    "a large sent command that fits", leader -> leader.run("a", "send b > reply " + "x".repeat(3_000)));
        }
        if (application.isSharded()) {
            cell.accept("the backlog's ceiling, from a sender with a full backlog", leader -> {
                leader.run("a", "emit stuck 1080, send b > emit other");
                leader.endBackoffs();
            });
        }
        cell.accept("a retry without memory for replies", RecordedRefusalsTest::retryWithoutMemory);
        Recordings.requireNewest("refusals-" + name + "-" + FeatureLevel.LATEST, transcript, null);
    }

    @Test
    void aLeaderRefusesCallsAsRecorded() throws IOException {
        Application application = Application.of(Set.of(TABLES, FEED, Trait.CALLS));
        for (Cause cause : CAUSES_OF_CALLS) {
            for (Origin origin : ORIGINS) {
                run(
                        cause.name() + ", from " + origin.name(),
                        new LeaderScript(application, false),
                        leader -> provoke(leader, cause, origin));
            }
        }
        Recordings.requireNewest("refusals-calls-" + FeatureLevel.LATEST, transcript, null);
    }

    @Test
    void aLeaderWithoutOptionsRefusesAsRecorded() throws IOException {
        for (Trait state : List.of(MUTABLE, ENTITIES)) {
            Application application = Application.of(Set.of(Trait.DEFAULTS, state));
            BiConsumer<String, Consumer<LeaderScript>> cell =
                    (title, script) -> run(state + ": " + title, new LeaderScript(application, false), script);
            cell.accept(
                    "a value that is no command",
                    leader -> leader.submit(leader.proposed(application.codec.encode("text"))));
            cell.accept("a projection without a feed", leader -> leader.intervene(Kind.PROJECTION, "REPORT"));
            cell.accept("a large state in a full heap", leader -> {
                leader.run("a", "note *17000");
                leader.fillHeap(100);
                leader.elect();
                leader.run("a", "timer late 5000");
            });
            cell.accept("keys yield to a full heap", leader -> {
                leader.runOnce("reply *70000", "large");
                leader.fillHeap(100);
                leader.runOnce("reply done", "small");
                leader.runOnce("reply *70000", "large");
            });
        }
        Recordings.requireNewest("refusals-defaults-" + FeatureLevel.LATEST, transcript, null);
    }

    private static void retryWithoutMemory(LeaderScript leader) {
        MemoryPool replies = leader.replica.memory.pool(MemoryUse.REPLIES);
        IntStream.range(0, 1_000).forEach(neighbor -> replies.open().set(replies.limit() / 1_000));
        Payload command = leader.proposed(leader.encoded(new Do("a", "reply *40000")));
        leader.submit(command, command);
    }

    private static void provoke(LeaderScript leader, Cause cause, Origin origin) {
        boolean direct = origin.prefix().isEmpty();
        if (direct && !cause.setup().isEmpty()) {
            leader.run("a", cause.setup());
        }
        leader.beforeDryRun = payload -> {
            if (Lines.of(payload).contains(origin.marker())) {
                cause.condition().accept(leader);
            }
        };
        String setup = direct || cause.setup().isEmpty() ? "" : cause.setup() + ", ";
        // An answer is unreadable by its reply, since its request could be read.
        String program = (origin.prefix() + cause.program()).replace("answer > unreadable", "reply unreadable");
        leader.run(origin.key(), setup + program);
    }

    private void run(String title, LeaderScript leader, Consumer<LeaderScript> script) {
        // A full heap does not limit a small group.
        leader.run("b", "timer ballast 9000 > " + "x".repeat(1_500));
        leader.transcript.clear();
        leader.title(title);
        DrivenReplica replica = leader.replica;
        try {
            script.accept(leader);
            ManagedState pending = replica.pending();
            replica.print("  pending timers "
                    + pending.timers().stream()
                            .map(ManagedState.Timer::key)
                            .filter(key -> !key.endsWith("ballast"))
                            .toList()
                    + " effects "
                    + pending.effects().stream()
                            .map(ManagedState.Effect::key)
                            .distinct()
                            .toList()
                    + " snapshot " + Lines.checksum(replica.snapshot().joined()));
        } catch (FoldFailed failure) {
            replica.print("  STOPS " + failure.problem());
        }
        replica.logged.forEach(event -> replica.print("  warns "
                + MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray())
                        .replace("[recorded/n1 machine] ", "")));
        // The snapshot includes the outcome hash.
        leader.transcript.stream().filter(line -> !line.startsWith("  hash")).forEach(transcript::add);
        transcript.add("");
    }
}
