package io.murmuration.tool.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonValue;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import java.io.IOException;
import java.nio.file.Files;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.YearMonth;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for names and missing values hold inside a value too. */
final class NestedValuesTest extends DataFiles {
    record Address(@JsonAlias("zip") String postalCode, String floor, OptionalLong door) {}

    sealed interface Payment {}

    record Card(String lastDigits) implements Payment {}

    record Code(@JsonValue String text) {}

    record Extra(@JsonFormat(pattern = "'01'.MM.yyyy") YearMonth month, Code code) {}

    record Keyed(
            Optional<Map<Byte, String>> bytes,
            Optional<Map<Float, String>> floats,
            Optional<SortedMap<Duration, String>> spans,
            Optional<Set<DayOfWeek>> days) {}

    record Person(
            Address home,
            Optional<List<Address>> former,
            Optional<Map<String, Set<String>>> tags,
            Optional<Payment> payment,
            Optional<Extra> extra,
            Optional<Keyed> keyed) {}

    record Touch(String id) implements Command<Void> {}

    private static final Address NOWHERE = new Address("none", null, OptionalLong.empty());

    @AutoClose
    private static final Application PEOPLE = Diaries.start(Entities.startingFrom(
                    new Person(
                            NOWHERE,
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty()),
                    Touch.class,
                    Touch::id)
            .on(Touch.class, (person, touch, meta) -> Applied.of(person))
            .build());

    private Application application = PEOPLE;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'home':{'postalCode':null}|home.postalCode|--initial home.postalCode|postalCode=none
            'home':{}|home.postalCode|--initial home.postalCode|postalCode=none
            'home':{'zip':'A','city':1}|home.city|--ignore home.city|postalCode=A
            'former':[{'zip':'A','floor':null}]|former[0].floor|--nullable former.floor|A, floor=null
            'former':[null]|former[0]|--nullable 'former.*'|[[null]]
            'tags':{'a':null}|tags.a|--nullable 'tags.*'|{a=null}
            'tags':{'a':'{NULL}'}|tags.a[0]|--nullable 'tags.*.*'|{a=[null]}
            'payment':['Card',{'last_digits':null}]|payment.last_digits|--nullable payment.lastDigits|Digits=null
            """)
    void aRefusalNamesThePartAndAnOptionThatWorks(String field, String part, String option, String result)
            throws IOException {
        String json = "{'id':1," + field + "}";
        assertThatThrownBy(() -> read("", json)).hasMessageContainingAll("line 1, field " + part + ":", option);
        assertThat(read(option.replace("'", ""), json).values().toString()).contains(result);
    }

    @Test
    void namesAreMatchedLikeColumns() throws IOException {
        assertThat(person("{'id':1,'home':{'Postal_Code':'A','door':7}}").home())
                .isEqualTo(new Address("A", null, OptionalLong.of(7)));
        assertThatThrownBy(() -> person("{'id':1,'home':{'postal_code':'A','zip':'B'}}"))
                .hasMessageContaining("occurs twice");
    }

    @Test
    void theApplicationsOwnFormatsStay() throws IOException {
        assertThat(person("{'id':1,'extra':{'month':'01.01.2030','code':'(a)'}}")
                        .extra())
                .contains(new Extra(YearMonth.of(2030, 1), new Code("(a)")));
    }

    @Test
    void aRenamedFieldOrClassHasBothNames() throws IOException {
        String aliases = "%s {\"%s#home\" = seat, \"%s#lastDigits\" = tail, \"%<s\" = a.Plastic}"
                .formatted(Aliases.PATH, Person.class.getName(), Card.class.getName());
        try (Application renamed = Diaries.start(PEOPLE.machine, next(), aliases)) {
            application = renamed;
            assertThat(person("{'id':1,'home':{'zip':'A'},'payment':['Card',{'last_digits':'7'}]}"))
                    .isEqualTo(person("{'id':1,'seat':{'zip':'A'},'payment':['Plastic',{'tail':'7'}]}"))
                    .extracting(person -> person.home().postalCode())
                    .isEqualTo("A");
            assertThatThrownBy(() -> person("{'id':1,'payment':['Plastic',{'tail':null}]}"))
                    .hasMessageContaining("payment.tail: It has no value");
            assertThatThrownBy(() -> person("{'id':1,'home':null,'seat':null}")).hasMessageContaining("occurs twice");
        }
    }

    @Test
    void anEmptyFileOrStringIsNotTakenForDataSilently() throws IOException {
        assertThatThrownBy(() -> read("", "")).hasMessageContainingAll("is empty", "--format json");
        assertThat(read("--format json", "").values()).isEmpty();
        assertThat(read("", "id,tags\n1,''").warnings())
                .singleElement()
                .asString()
                .contains("empty value");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            bytes|'1':'a'|'01'|the same key
            spans|'PT1M':'a'|'PT60S'|the same key
            bytes|'1':'a','-2':'b'|'200'|not in the range
            floats|'0.1':'a'|'16777217'|more digits
            """)
    void aMapNeverLosesOrChangesAKey(String field, String entries, String key, String problem) throws IOException {
        String start = "{'id':1,'keyed':{'" + field + "':{" + entries;
        assertThat(read("", start + "}}}").warnings()).isEmpty();
        assertThatThrownBy(() -> read("", start + "," + key + ":'c'}}}"))
                .hasMessageContainingAll("field keyed." + field, problem);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'tags':{'a':['b','b']}", "'keyed':{'days':['monday','MONDAY']}"})
    void aSetWarnsOfWhatItDrops(String field) throws IOException {
        assertThat(read("", "{'id':1," + field + "}").warnings())
                .singleElement()
                .asString()
                .contains("repeated");
    }

    @Test
    void objectsMaySpanLinesButAnArrayMustBeComplete() throws IOException {
        String start = "[{'id':\n'}'}, \n {'id':2}";
        assertThat(read("", start + "]\n").values()).containsOnlyKeys("}", "2");
        for (String end : List.of("", ",", ",]", ",null]", "{'id':3}]", ",{'id':3", ",{'id':3,\n'x':1}]")) {
            assertThatThrownBy(() -> read("", start + end)).hasMessageContaining("line 3");
        }
    }

    private Person person(String json) throws IOException {
        return (Person) read("", json).values().get("1");
    }

    private Imported read(String options, String json) throws IOException {
        return Imported.from(
                application,
                Imported.options(("--initial home " + options).strip()),
                Files.writeString(next(), json.replace('\'', '"')).toString());
    }
}
