package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PlainFilesTest {
    enum Tier {
        BASIC,
        GOLD
    }

    record Person(
            String fullName,
            long cents,
            boolean active,
            Optional<String> note,
            Instant since,
            Tier tier,
            List<String> tags,
            BigDecimal rate) {}

    record Touch(String person) implements Command<Void> {}

    private static final Application APPLICATION = Application.start(
            Entities.startingFrom(
                            new Person(
                                    "",
                                    5,
                                    false,
                                    Optional.empty(),
                                    Instant.EPOCH,
                                    Tier.BASIC,
                                    List.of(),
                                    BigDecimal.ONE),
                            Touch.class,
                            Touch::person)
                    .on(Touch.class, (person, touch, meta) -> Applied.of(person))
                    .build(),
            PlainFilesTest.class.getClassLoader());

    private static final String CSV = """
            id,full_name,cents,active,note,since,tier,tags,rate
            007,"Zoë ""Z""\",1200,t,,2030-01-31 12:00:00.5+01,gold,{a},9.50
            """;
    private static final String JSON = """
            {"ID":"007","fullName":"Zoë \\"Z\\"","cents":1200,"active":true,"note":null,\
            "since":"2030-01-31T11:00:00.5Z","tier":"GOLD","tags":["a"],"rate":9.50}
            """;
    private static final Person ZOE = new Person(
            "Zoë \"Z\"",
            1200,
            true,
            Optional.empty(),
            Instant.parse("2030-01-31T11:00:00.5Z"),
            Tier.GOLD,
            List.of("a"),
            new BigDecimal("9.50"));

    private final ColumnOptions options = new ColumnOptions();

    @TempDir
    Path folder;

    @AfterAll
    static void stop() {
        APPLICATION.close();
    }

    @Test
    void theDialectMakesNoDifference() throws IOException {
        for (String separator : List.of(",", ";", "\t", "|")) {
            for (String end : List.of("\n", "\r\n", "\r")) {
                for (String title : List.of("", "\uFEFF", "\uFEFFOur \"best\" customers,,\n\n", "sep=,\n")) {
                    String text =
                            title + CSV.replace("id,full_name", "ID,Full Name").replace("\n", "\n,,,\n\n");
                    assertThat(read(text.replace(",", separator).replace("\n", end)))
                            .isEqualTo(Map.of("007", ZOE));
                }
            }
        }
        assertThat(read(CSV.getBytes(StandardCharsets.UTF_16))).isEqualTo(Map.of("007", ZOE));
        assertThat(read("\uFEFF\r\n" + JSON + "\r\n")).isEqualTo(Map.of("007", ZOE));
    }

    @ParameterizedTest
    @ValueSource(strings = {",", ";", "|"})
    void aSpaceAfterEachSeparatorIsNoPartOfAValue(String separator) throws IOException {
        String header = CSV.lines().findFirst().orElseThrow();
        String padded = CSV.replace(",", separator + " ");

        assertThat(read(padded)).isEqualTo(Map.of("007", ZOE));
        assertThatThrownBy(() -> read(header.replace(",", separator) + padded.substring(padded.indexOf('\n'))))
                .hasMessageContaining("a space after each separator, except in its header");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"2030/01/31", "2030.1.31", "31 Jan 2030", "31-JAN-2030", "31st January 2030", "Jan 31 2030"})
    void readsADateThatCannotBeMisread(String date) throws IOException {
        assertThat(read(CSV.replace("2030-01-31", date))).containsValue(ZOE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"01/02/2030", "31 Jan 30", "2030/31/01", "31 Feb 2030", "31 Janx 2030"})
    void refusesAnyOtherDate(String date) {
        assertThatThrownBy(() -> read(CSV.replace("2030-01-31", date))).hasMessageContaining("field since");
    }

    @Test
    void spacesInTheHeaderAloneTrimNoValue() throws IOException {
        String header = CSV.lines().findFirst().orElseThrow();
        Person person =
                (Person) read(CSV.replace(header, header.replace(",", ", ")).replace(",t,,", ",t,x  ,"))
                        .get("007");

        assertThat(person.note()).contains("x  ");
    }

    @Test
    void readsAUnicodeMinusOnlyInNumbers() throws IOException {
        Person person = (Person) read(CSV.replace("1200", "\u22121200")
                        .replace("9.50", "\u22129.50")
                        .replace(",t,,", ",t,\u22121,"))
                .get("007");

        assertThat(List.of(person.cents(), person.rate(), person.note()))
                .isEqualTo(List.of(-1200L, new BigDecimal("-9.50"), Optional.of("\u22121")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1200.0", "1.200E+03", "\"1200\"", " 1200"})
    void readsAWholeNumberExactly(String cents) throws IOException {
        assertThat(read(CSV.replace("1200", cents))).containsValue(ZOE);
        assertThat(read(JSON.replace("1200", cents))).containsValue(ZOE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1.200",
                "12.000",
                "12.00",
                "12.5",
                "1.2E+3",
                "1.2345678901234568E+16",
                "9223372036854775808",
                "1e999",
                "\"1,200\"",
                "\"$12\"",
                "\"\"",
                "null",
                "[1]"
            })
    void refusesAnAmbiguousNumber(String cents) {
        refused(CSV.replace("1200", cents), "line 2, field cents");
        refused(JSON.replace("1200", cents), "line 1, field cents");
    }

    @Test
    void namesTheLineAndTheField() {
        refused(
                "Title\n" + CSV.replace("Zoë", "Z\no") + "\n8,a,1,maybe,,2030-01-31 12:00:00+01,gold,{},1",
                "line 6, field active");
        refused(CSV.replace("+01", ""), "line 2, field since");
        refused(CSV.replace("gold", "1"), "line 2, field tier");
        refused(CSV.replace("007", ""), "line 2, field id");
        refused(CSV.replace("007", "7.0"), "line 2, field id");
        refused(CSV.replace("9.50", "9,50"), "line 2, field 10");
        refused(CSV.replace(",9.50", ""), "line 2, field rate");
        refused(CSV.replace(",", ";").replace("9.50", "9.500"), "line 2, field rate");
        refused(CSV.replace("cents", "cent"), "line 1, field cent");
        refused(CSV + "8,\"open\n", "line 3: A quote");
        refused(CSV.substring(CSV.indexOf("007")), "has no header");
        refused(JSON + "{\"id\":1,\"id\":2}", "line 2: It is not valid JSON");
        assertThatThrownBy(() -> read(CSV.getBytes(ISO_8859_1)))
                .hasMessageContaining("line 2, field full_name: It is not valid UTF-8");
    }

    @Test
    void optionsIgnoreAColumnAndFillAField() throws IOException {
        options.ignored.add("other");
        options.initial.add("cents");
        Person read = (Person) read(CSV.replace("cents", "Other")
                        .replace("t,,", "t,\"\",")
                        .replace("{a}", "\"{a,\"\"b,\\\"\"c\"\"}\""))
                .get("007");
        assertThat(List.of(read.cents(), read.note(), read.tags()))
                .isEqualTo(List.of(5L, Optional.of(""), List.of("a", "b,\"c")));
    }

    sealed interface Account {}

    record Open(long cents) implements Account {}

    record Closed(String reason) implements Account {}

    @Test
    void aColumnChoosesAmongSealedTypes() throws IOException {
        try (Application sealed = Application.start(
                Entities.<Account, Touch>startingFrom(new Open(0), Touch.class, Touch::person)
                        .on(Touch.class, (account, touch, meta) -> Applied.of(account))
                        .build(),
                getClass().getClassLoader())) {
            String csv = "id,type,cents,reason\na,Open,7,\nb,Closed,,moved\n";
            assertThat(read(sealed, csv.getBytes(UTF_8))).isEqualTo(Map.of("a", new Open(7), "b", new Closed("moved")));
            assertThatThrownBy(() -> read(sealed, (csv + "c,Closed,5,lost").getBytes(UTF_8)))
                    .hasMessageContaining("line 4, field cents");
            assertThatThrownBy(() -> read(sealed, (csv + "c,Frozen,5,").getBytes(UTF_8)))
                    .hasMessageContaining("line 4, field type");
        }
    }

    sealed interface Card {}

    record Valid(long cents) implements Card {}

    @Test
    void theColumnIsOptionalForASealedTypeWithOneClass() throws IOException {
        try (Application sealed = Application.start(
                Entities.<Card, Touch>startingFrom(new Valid(0), Touch.class, Touch::person)
                        .on(Touch.class, (card, touch, meta) -> Applied.of(card))
                        .build(),
                getClass().getClassLoader())) {
            for (String text : List.of("id,type,cents\na,Valid,7\n", "id,cents\na,7\n")) {
                assertThat(read(sealed, text.getBytes(UTF_8))).isEqualTo(Map.of("a", new Valid(7)));
            }
            assertThatThrownBy(() -> read(sealed, "id,type,cents\na,Lost,7\n".getBytes(UTF_8)))
                    .hasMessageContaining("line 2, field type");
        }
    }

    private void refused(String text, String why) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining(why);
    }

    private Map<String, Object> read(String text) throws IOException {
        return read(text.getBytes(UTF_8));
    }

    private Map<String, Object> read(byte[] bytes) throws IOException {
        return read(APPLICATION, bytes);
    }

    private Map<String, Object> read(Application application, byte[] bytes) throws IOException {
        return Imported.from(
                        application,
                        options,
                        Files.write(folder.resolve("input"), bytes).toString())
                .values();
    }
}
