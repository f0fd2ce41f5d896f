package io.murmuration.tool.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A valid file imports without an option, even if it could have another meaning. */
final class AmbiguousInputTest extends DataFiles {
    record Reading(Double wide, Float narrow, List<String> tags) {}

    record Touch(String id) implements Command<Void> {}

    @AutoClose
    private static final Application READINGS =
            Diaries.start(Entities.startingFrom(new Reading(null, null, null), Touch.class, Touch::id)
                    .on(Touch.class, (reading, touch, meta) -> Applied.of(reading))
                    .build());

    @Test
    void validJsonWarnsOfItsFirstDoubledBackslash() throws IOException {
        String json = "{'id':'a'}\n{'id':'C:\\\\temp'}\n{'id':'C:\\\\new'}\n";
        Imported imported = read("", json);
        assertThat(imported.values()).containsOnlyKeys("a", "C:\\temp", "C:\\new");
        assertThat(imported.warnings())
                .singleElement()
                .asString()
                .contains("line 2", "--format text", "--format json", "psql -XqAt");
        assertThat(read("--format json", json)).isEqualTo(new Imported(imported.values(), List.of()));
        assertThat(read("--format text", json).values()).containsOnlyKeys("a", "C:\temp", "C:\new");
        Imported proven = read("", json + "{'id':'c\\\\d'}");
        assertThat(proven.values()).containsKeys("C:\\temp", "c\\d");
        assertThat(proven.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"id\nC:\\temp\nC:\\new", "id\twide\nC:\\temp\t1\nC:\\new\t1"})
    void cellsKeepTheirBackslashes(String text) throws IOException {
        Imported imported = read("", text);
        assertThat(imported.values()).containsOnlyKeys("C:\\temp", "C:\\new");
        assertThat(imported.warnings())
                .filteredOn(warning -> warning.contains("backslashes"))
                .singleElement()
                .asString()
                .contains("line 2", "--format text", "--format csv", CsvEntities.COPY);
        assertThat(read("--format csv", text)).isEqualTo(new Imported(imported.values(), List.of()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"id\twide\na\\tb\t\\N", "row_to_json\n{'id':'a\\\\tb'}", "{'id':'a\\\\tb'}\n{'id':'\\\\''}"})
    void evidenceOfTheTextFormatNeedsTheOption(String text) throws IOException {
        for (String options : List.of("", "--null \\N")) {
            assertThatThrownBy(() -> read(options, text)).hasMessageContaining("--format text");
        }
        assertThat(read("--format text", text).values()).containsKey("a\tb");
    }

    @ParameterizedTest
    @ValueSource(strings = {"id\twide\na\\tb\tx", "{'id':'a\\\\tb','wide':'x'}"})
    void aRefusalNamesItsOwnCauseAndTheBackslashes(String text) {
        assertThatThrownBy(() -> read("", text)).hasMessageContainingAll("is not a number", "--format text");
    }

    @ParameterizedTest
    @CsvSource({"3.3333333333333333,2", "-0.99999999999999999999,2", "0.10000000000000001,1", "16777216.5,1", "0.1,0"})
    void aRoundedFractionWarnsOnceForEachField(String number, int warnings) throws IOException {
        for (String text : List.of("id,wide,narrow\na,N,N\nb,N,N", "{'id':'a','wide':N,'narrow':N}")) {
            Imported imported = read("", text.replace("N", number));
            assertThat(imported.values())
                    .containsEntry("a", new Reading(Double.valueOf(number), Float.valueOf(number), null));
            assertThat(imported.warnings()).hasSize(warnings).allMatch(warning -> warning.contains("rounded"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "wide,9007199254740993,more digits",
        "narrow,-16777217.5,more digits",
        "narrow,1.2345e-45,more digits",
        "narrow,1e39,too large",
        "wide,1e-400,close to zero"
    })
    void aGreaterLossIsRefused(String field, String number, String why) {
        assertThatThrownBy(() -> read("", "id," + field + "\na," + number)).hasMessageContainingAll(field, why);
    }

    @Test
    void anOpeningBracketAloneIsNoRange() throws IOException {
        assertThat(read("", "id,tags\na,'{(:,[b}'").values())
                .containsValue(new Reading(null, null, List.of("(:", "[b")));
        assertThatThrownBy(() -> read("", "id,tags\na,'{(,3)}'")).hasMessageContaining("may contain commas");
    }

    private Imported read(String options, String text) throws IOException {
        return Imported.from(
                READINGS,
                Imported.options(options),
                Files.writeString(next(), text.replace('\'', '"')).toString());
    }
}
