package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.codec.CodecMigrationsTest.Second;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A migration runs on the stored values of its class, and never on a guess about what an outer one has built. */
class NestedMigrationsTest {
    private static final Releases RELEASES = new Releases();

    record Euros(long amount) {}

    record OldAccount(String how, long fee, Optional<Euros> balance) implements Command<Long> {}

    record Money(long amount) {}

    record Tax(long cents) {}

    record Invoice(Money total) {}

    record Account(List<Money> sums, Optional<Tax> tax, Optional<Invoice> invoice) implements Command<Long> {}

    static final class ToCents extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            return ((ObjectNode) json).put("amount", json.get("amount").asLong() * 100);
        }
    }

    static final class Unchanged extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            return json;
        }
    }

    static final class Restructure extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            ObjectNode account = ((ObjectNode) json).objectNode();
            var sums = account.putArray("sums");
            long fee = json.get("fee").asLong();
            switch (json.get("how").asText()) {
                case "build" -> sums.addObject().put("amount", fee);
                case "object" -> sums.addPOJO(new Money(fee));
                case "copy" ->
                    sums.add(json.get("balance")).add(json.get("balance").<JsonNode>deepCopy());
                case "edit" -> sums.add(((ObjectNode) json.get("balance")).put("amount", fee));
                case "beside" -> sums.add(sums.objectNode().put("amount", fee)).add(json.get("balance"));
                case "former" -> account.putObject("tax").put("euros", fee);
                case "deep" -> account.putObject("invoice").putObject("total").put("amount", fee);
                case "deepObject" -> account.putObject("invoice").putPOJO("total", new Money(fee));
                default -> account.putObject("invoice").set("total", json.get("balance"));
            }
            return account;
        }
    }

    private static Codec before;
    private static Codec after;
    private static Codec purses;

    @BeforeAll
    static void start() {
        before = Releases.codec(RELEASES.system(""), 0L, OldAccount.class);
        String migrations = """
                "~Account" = "~Restructure"
                "~Money" = "~ToCents"
                "~Invoice" = "~Unchanged"
                "~Tax" = "%s"
                """.formatted(CodecMigrationsTest.ToCents.class.getName());
        after = Releases.codec(
                RELEASES.system(NestedMigrationsTest.class, "\"~Account\" = \"~OldAccount\"", migrations),
                0L,
                Account.class);
        purses = Releases.codec(
                RELEASES.system(
                        NestedMigrationsTest.class,
                        "\"~Purse\" = \"~OldAccount\"",
                        "\"~Purse\" = \"~ToPurse\", \"~Price\" = \"~ToPrice\""),
                0L,
                Purse.class);
    }

    @AfterAll
    static void stop() {
        RELEASES.close();
    }

    private static Account migrated(String how) {
        return (Account) after.decode(before.encode(new OldAccount(how, 250, Optional.of(new Euros(3)))));
    }

    @Test
    void refusesABuiltValueThatCouldBeInEitherForm() {
        assertThatThrownBy(() -> migrated("build")).hasMessageContainingAll(Money.class.getName(), "putPOJO");
        assertThatThrownBy(() -> migrated("deep")).hasMessageContainingAll(Money.class.getName(), "putPOJO");
    }

    @Test
    void neverMigratesAJavaObject() {
        assertThat(migrated("object").sums()).containsExactly(new Money(250));
        assertThat(migrated("deepObject").invoice()).contains(new Invoice(new Money(250)));
    }

    @Test
    void migratesAStoredValueThatWasMovedCopiedOrEdited() {
        assertThat(migrated("copy").sums()).containsExactly(new Money(300), new Money(300));
        assertThat(migrated("edit").sums()).containsExactly(new Money(25_000));
        assertThat(migrated("deepMove").invoice()).contains(new Invoice(new Money(300)));
    }

    @Test
    void migratesABuiltValueWhoseVersionItsFieldsShow() {
        assertThat(migrated("former").tax()).contains(new Tax(25_000));
    }

    @Test
    void aBuiltValueHasTheVersionOfAStoredOneBesideIt() {
        assertThat(migrated("beside").sums()).containsExactly(new Money(25_000), new Money(300));
        assertThat(doubtsOf(after))
                .anyMatch(doubt -> doubt.matches(".*Account builds a value of .*Money from nodes.*"));
    }

    private static List<String> doubtsOf(Codec codec) {
        return ((GroupCodec) codec).migrationSamples().doubts();
    }

    record Price(long amount, String currency) {}

    record Purse(Price balance) implements Command<Long> {}

    /** Version 2 has cents, and version 3 a currency too. */
    static final class ToPrice extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 3;
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            long amount = json.get("amount").asLong();
            return ((ObjectNode) json)
                    .put("amount", from < 2 ? amount * 100 : amount)
                    .put("currency", "EUR");
        }
    }

    static final class ToPurse extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            ObjectNode purse = (ObjectNode) json;
            ObjectNode balance =
                    purse.putObject("balance").put("amount", purse.remove("fee").asLong());
            if (purse.remove("how").asText().equals("current")) {
                balance.put("currency", "USD");
            }
            return purse;
        }
    }

    /** {@code inner} is what the manifest says about the version of the inner class. */
    private static Object purse(String how, String inner) {
        Encoded old = before.encode(new OldAccount(how, 250, Optional.of(new Euros(3))));
        return purses.decode(new Encoded(old.serializer(), old.manifest() + inner, old.bytes()));
    }

    @Test
    void aBuiltValueHasTheStoredVersionOfItsClassAndIsReportedIfThatMatters() {
        String second = "+" + Price.class.getName() + "#2";
        assertThat(purse("cents", second)).isEqualTo(new Purse(new Price(250, "EUR")));
        assertThat(doubtsOf(purses)).isEmpty();

        assertThat(purse("current", second)).isEqualTo(new Purse(new Price(250, "EUR")));
        assertThat(doubtsOf(purses)).singleElement().asString().contains(Price.class.getName(), "putPOJO");
    }
}
