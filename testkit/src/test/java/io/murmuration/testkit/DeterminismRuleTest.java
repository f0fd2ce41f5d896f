package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import io.murmuration.machine.Meta;
import java.io.FileReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The determinism rule flags code that may differ between nodes, and accepts a pure fold. */
final class DeterminismRuleTest {
    static final class Pure {
        Map<String, Long> fold(Map<String, Long> state, Meta meta) {
            Map<String, Long> next = new TreeMap<>(state);
            next.put(
                    "x".toUpperCase(Locale.ROOT),
                    meta.time().toEpochMilli() + meta.newRandom().nextInt());
            next.put(new String(new byte[] {65}, StandardCharsets.UTF_8), 1L);
            next.put(String.format(Locale.ROOT, "%d", 1), new Random(meta.index()).nextLong());
            return next;
        }
    }

    static final class Clock {
        long fold() {
            return System.currentTimeMillis();
        }
    }

    static final class Reference {
        Supplier<Instant> fold() {
            return Instant::now;
        }
    }

    static final class Dice {
        int fold() {
            return new Random().nextInt();
        }
    }

    static final class Shuffled {
        void fold(List<String> list) {
            Runnable later = () -> Collections.shuffle(list);
            later.run();
        }
    }

    static final class Identity {
        int fold(Object state) {
            return System.identityHashCode(state);
        }
    }

    static final class Turkish {
        @SuppressWarnings("StringCaseLocaleUsage") // planted
        String fold(String name) {
            return name.toLowerCase();
        }
    }

    static final class Reader {
        int fold() throws IOException {
            try (FileReader file = new FileReader("rates.csv", StandardCharsets.UTF_8)) {
                return file.read();
            }
        }
    }

    static final class Disk {
        long fold() throws IOException {
            try (RandomAccessFile file = new RandomAccessFile("rates.csv", "r")) {
                return file.length();
            }
        }
    }

    static final class Constant {
        int fold(TimeUnit unit) {
            return unit.hashCode() % 7;
        }
    }

    static final class Bytes {
        @SuppressWarnings("DefaultCharset") // planted
        String fold(byte[] bytes) {
            return new String(bytes);
        }
    }

    static final class Property {
        int fold() {
            return Integer.getInteger("limit", 5);
        }
    }

    static final class Deep {
        String fold() {
            return Helper.name();
        }
    }

    static final class Helper {
        static String name() {
            return inner();
        }

        private static String inner() {
            return UUID.randomUUID().toString();
        }
    }

    static List<List<Object>> drifting() {
        return List.of(
                List.of(Clock.class, "Clock.fold -> System.currentTimeMillis may differ", "Meta.time()"),
                List.of(Reference.class, "Reference.fold -> Instant.now may differ", "Meta.time()"),
                List.of(Dice.class, "Dice.fold -> Random.new may differ", "Meta.newRandom()"),
                List.of(Shuffled.class, "Collections.shuffle may differ", "Meta.newRandom()"),
                List.of(Identity.class, "Identity.fold -> System.identityHashCode may differ", "compare contents"),
                List.of(Turkish.class, "Turkish.fold -> String.toLowerCase may differ", "specify the locale"),
                List.of(Reader.class, "Reader.fold -> FileReader.new may differ", "put the value into the command"),
                List.of(Disk.class, "Disk.fold -> RandomAccessFile.new may differ", "put the value into the command"),
                List.of(Constant.class, "Constant.fold -> TimeUnit.hashCode may differ", "use its name"),
                List.of(Bytes.class, "Bytes.fold -> String.new may differ", "charset"),
                List.of(Property.class, "Property.fold -> Integer.getInteger may differ", "into the command"),
                List.of(Deep.class, "Deep.fold -> Helper.name -> Helper.inner -> UUID.randomUUID", "Meta.newRandom()"));
    }

    @ParameterizedTest
    @MethodSource("drifting")
    void reportsTheCallPathToNondeterministicCode(List<Object> told) {
        JavaClasses classes = new ClassFileImporter().importClasses((Class<?>) told.get(0), Helper.class);

        assertThatThrownBy(() -> rule((Class<?>) told.get(0)).check(classes))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining((String) told.get(1))
                .hasMessageContaining((String) told.get(2))
                .hasMessageContaining("DeterminismRuleTest.java:");
    }

    @Test
    void letsAPureFoldPass() {
        rule(Pure.class).check(new ClassFileImporter().importClasses(Pure.class));
    }

    @Test
    void judgesAllClassesOfAPackage() {
        JavaClasses classes = new ClassFileImporter()
                .withImportOption(location -> location.contains("DeterminismRuleTest$"))
                .importPackages("io.murmuration.testkit");

        assertThat(DeterminismRule.forClassesIn("io.murmuration.testkit")
                        .evaluate(classes)
                        .getFailureReport()
                        .getDetails())
                .anyMatch(line -> line.startsWith("Deep.fold -> Helper.name"))
                .noneMatch(line -> line.startsWith("Pure."));
    }

    private static ArchRule rule(Class<?> holder) {
        return ArchRuleDefinition.classes()
                .that()
                .belongToAnyOf(holder)
                .should(DeterminismRule.reachNothingThatDiffers());
    }
}
