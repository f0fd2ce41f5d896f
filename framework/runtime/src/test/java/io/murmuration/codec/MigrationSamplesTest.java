package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.murmuration.Group;
import io.murmuration.codec.CodecMigrationsTest.Second;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An edit of a migration shows in what it makes of an earlier version, and a mere rewrite does not. */
final class MigrationSamplesTest {
    private static final Releases RELEASES = new Releases();
    private static final ActorSystem<Void> SYSTEM =
            RELEASES.system(MigrationSamplesTest.class, "", "\"~Loan\" = \"~Edited\", \"~Tier\" = \"~Renamed\"");

    /** The code of the migrations in the release under test. */
    private static Consumer<ObjectNode> edit = loan -> {};

    private static String formerGold = "GOLD";

    enum Tier {
        BASIC,
        GOLD
    }

    record Fee(long cents) {}

    record Loan(String reader, int days, Fee fee, Tier tier, LocalDate due) {}

    record Shelf(Optional<Loan> loan) {}

    record Open(String key) implements Command<Void> {}

    static final class Edited extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            ObjectNode loan = json.deepCopy();
            if (loan.path("term").asText().equals("SHORT")) {
                loan.put("term", "short");
            }
            edit.accept(loan);
            loan.remove("term");
            return loan;
        }
    }

    static final class Renamed extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            return json.asText().equals("PREMIUM") ? new TextNode(formerGold) : json;
        }
    }

    static final class Dated extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            return ((ObjectNode) json).put("due", LocalDate.now(ZoneOffset.UTC).toString());
        }
    }

    record Case(String name, Consumer<ObjectNode> first, Consumer<ObjectNode> rewritten, Consumer<ObjectNode> changed) {
        @Override
        public String toString() {
            return name;
        }
    }

    @AfterAll
    static void stop() {
        RELEASES.close();
    }

    private static Codec codecOf(ActorSystem<?> system) {
        var machine = Entities.startingFrom(new Shelf(Optional.empty()), Open.class, Open::key)
                .on(Open.class, (shelf, open, meta) -> Applied.of(shelf));
        return GroupCodec.forGroup(system, Group.of("g", machine.build()));
    }

    private static List<String> editsBetween(Consumer<ObjectNode> before, Consumer<ObjectNode> after) {
        edit = before;
        String facts = codecOf(SYSTEM).releaseFacts();
        assertThat(codecOf(SYSTEM).releaseFacts()).isEqualTo(facts);
        edit = after;
        return editsSince(facts);
    }

    /** The tests swap a migration's behavior without editing its class, so this leaves out the hash of its code. */
    private static List<String> editsSince(String recorded) {
        ReleaseFacts facts = ReleaseFacts.parse(recorded);
        facts.items().keySet().removeIf(item -> item.startsWith(ReleaseFacts.Topic.MIGRATION_CODE + " "));
        return List.copyOf(codecOf(SYSTEM).editedMigrations(facts.text()).keySet());
    }

    private static void renameAll(ObjectNode loan, int extraDays) {
        loan.set("reader", loan.remove("name"));
        loan.set("fee", loan.remove("price"));
        loan.set("due", loan.remove("until"));
        loan.set("tier", loan.remove("level"));
        loan.put("days", loan.remove("length").asInt() + extraDays);
    }

    static Stream<Case> cases() {
        return Stream.of(
                new Case(
                        "a factor",
                        loan -> loan.putObject("fee")
                                .put("cents", 100 * loan.remove("euros").asLong()),
                        loan -> loan.putPOJO("fee", new Fee(loan.remove("euros").longValue() * 100)),
                        loan -> loan.putPOJO("fee", new Fee(loan.remove("euros").asLong() * 10))),
                new Case(
                        "one branch",
                        loan -> loan.put("days", loan.get("term").asText().equals("short") ? 7 : 28),
                        loan -> loan.put("days", "short".equals(loan.get("term").textValue()) ? 7 : 28),
                        loan -> loan.put("days", loan.get("term").asText().equals("short") ? 14 : 28)),
                new Case(
                        "a flag",
                        loan -> loan.put("days", loan.remove("long").asBoolean() ? 28 : 7),
                        loan -> loan.put("days", loan.remove("long").booleanValue() ? 28 : 7),
                        loan -> loan.put("days", loan.remove("long").asBoolean() ? 28 : 8)),
                new Case(
                        "a default",
                        loan -> loan.put("days", loan.path("days").asInt(7)),
                        loan -> loan.put(
                                "days", loan.has("days") ? loan.get("days").asInt() : 7),
                        loan -> loan.put("days", loan.path("days").asInt(8))),
                new Case(
                        "a nested field",
                        loan -> loan.put(
                                "days", loan.remove("plan").path("weeks").asInt() * 7),
                        loan -> loan.put(
                                "days", loan.remove("plan").at("/weeks").intValue() * 7),
                        loan -> loan.put(
                                "days", loan.remove("plan").path("weeks").asInt() * 5)),
                new Case(
                        "a part of a text",
                        loan -> loan.put("reader", loan.remove("name").asText().split(" ", -1)[1]),
                        loan -> loan.put(
                                "reader", loan.remove("name").textValue().split(" ", 3)[1]),
                        loan -> loan.put("reader", loan.remove("name").asText().split(" ", -1)[0])),
                new Case(
                        "many renamed fields",
                        loan -> renameAll(loan, 0),
                        loan -> renameAll(loan, 0),
                        loan -> renameAll(loan, 1)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void onlyAnotherResultCounts(Case each) {
        assertThat(editsBetween(each.first(), each.rewritten())).isEmpty();
        assertThat(editsBetween(each.first(), each.changed()))
                .singleElement()
                .asString()
                .contains(Loan.class.getName(), "raise currentVersion to 3");
    }

    @Test
    void theMigrationOfAnEnumCounts() {
        edit = loan -> {};
        String facts = codecOf(SYSTEM).releaseFacts();
        formerGold = "BASIC";
        List<String> edits = editsSince(facts);
        formerGold = "GOLD";

        assertThat(edits).singleElement().asString().contains("\"PREMIUM\" became \"GOLD\", and now becomes \"BASIC\"");
    }

    @Test
    void theCodeThatRecordedTheSamplesIsNeverRefused() {
        edit = loan -> loan.put("reader", "from one setting");
        String facts = codecOf(SYSTEM).releaseFacts();
        edit = loan -> loan.put("reader", "from another");
        GroupCodec restarted = (GroupCodec) codecOf(SYSTEM);

        assertThat(restarted.editedMigrations(facts)).isEmpty();
        assertThat(restarted.migrationSamples().changesSince(ReleaseFacts.parse(facts)))
                .singleElement()
                .satisfies(change -> assertThat(change.text()).contains("its code is the same"));
    }

    /** Otherwise the later samples could show a difference that the earlier ones miss, and prevent a rollback. */
    @Test
    void theFirstSamplesOfAVersionAreKeptUntilAReleaseIsAdopted() {
        edit = loan -> loan.put("reader", "first");
        Codec first = codecOf(SYSTEM);
        String samples = first.samplesBeyond("", "");
        edit = loan -> loan.put("reader", "second");
        Codec second = codecOf(SYSTEM);

        assertThat(editsSince(samples)).hasSize(1);
        assertThat(second.samplesBeyond("", samples)).isEqualTo(samples);
        assertThat(second.samplesBeyond(first.releaseFacts(), samples)).isEmpty();
    }

    static final class Periods {
        static int endOfYear(int period) {
            int days = 0;
            while (days < 365) {
                days += period;
            }
            return days;
        }
    }

    /** It would never return for a period of 0, which no stored loan has. */
    static final class Looping extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            Optional<Integer> period = Optional.of(json.path("days").asInt());
            return ((ObjectNode) json)
                    .put("days", period.map(Periods::endOfYear).orElseThrow());
        }
    }

    static final class Summing extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            int days = 0;
            for (JsonNode period : json.path("periods")) {
                for (String part : period.asText().split(",", -1)) {
                    for (int at = 0; at < part.length(); at++) {
                        days += part.charAt(at);
                    }
                }
            }
            return ((ObjectNode) json).put("days", days);
        }
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aMigrationThatAValueCouldKeepInALoopGetsNoMadeUpOne() {
        edit = loan -> {};
        String earlier = codecOf(SYSTEM).releaseFacts();
        Codec looping = codecOf(RELEASES.system(MigrationSamplesTest.class, "", "\"~Loan\" = \"~Looping\""));

        assertThat(ReleaseFacts.parse(looping.releaseFacts()).about(ReleaseFacts.Topic.MIGRATION))
                .isEmpty();
        assertThat(looping.editedMigrations(earlier)).isEmpty();
        assertThat(MigrationCode.of(Summing.class).takesSamples()).isTrue();
    }

    @Test
    void aResultThatVariesByItselfIsNotRecorded() {
        Consumer<ObjectNode> random =
                loan -> loan.put("reader", UUID.randomUUID().toString());
        assertThat(editsBetween(random, random)).isEmpty();

        Codec dated = codecOf(RELEASES.system(MigrationSamplesTest.class, "", "\"~Loan\" = \"~Dated\""));
        assertThat(ReleaseFacts.parse(dated.releaseFacts()).about(ReleaseFacts.Topic.MIGRATION))
                .isEmpty();
    }
}
