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
import java.text.ListFormat;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.chrono.IsoChronology;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    static final class PureWithPatterns {
        record Order(String item, int count) {}

        int fold(Object command, List<Integer> counts, Meta meta) {
            Collections.shuffle(
                    counts, RandomGeneratorFactory.of("L32X64MixRandom").create(meta.index()));
            return switch (command) {
                case Order(String item, int _) when item.isEmpty() -> 0;
                case Order(String _, int count) -> Math.clamp(count, 1, 9);
                case TimeUnit _ ->
                    counts.reversed().stream()
                            .gather(Gatherers.windowFixed(2))
                            .toList()
                            .size();
                default -> -1;
            };
        }
    }

    @SuppressWarnings("JavaTimeDefaultTimeZone") // the rule must find that call
    static final class NewerApis {
        List<Object> fold(ScopedValue<String> tenant, Thread.Builder threads) throws InterruptedException, IOException {
            Thread.currentThread().join(Duration.ZERO);
            return List.of(
                    Thread.ofVirtual(),
                    threads.start(() -> {}),
                    Gatherers.mapConcurrent(2, each -> each),
                    tenant.get(),
                    IO.readln(),
                    System.in.read(),
                    InstantSource.system(),
                    IsoChronology.INSTANCE.dateNow(),
                    RandomGenerator.getDefault(),
                    RandomGenerator.SplittableGenerator.of("L32X64MixRandom"),
                    RandomGeneratorFactory.of("L32X64MixRandom").create(),
                    Objects.toIdentityString(tenant),
                    ListFormat.getInstance(),
                    DateTimeFormatter.ofLocalizedPattern("yMMM"),
                    Locale.availableLocales());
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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Thread.join",
                "Thread.ofVirtual",
                "Builder.start",
                "Gatherers.mapConcurrent",
                "ScopedValue.get",
                "IO.readln",
                "System.in",
                "InstantSource.system",
                "IsoChronology.dateNow",
                "RandomGenerator.getDefault",
                "SplittableGenerator.of",
                "RandomGeneratorFactory.create",
                "Objects.toIdentityString",
                "ListFormat.getInstance",
                "DateTimeFormatter.ofLocalizedPattern",
                "Locale.availableLocales"
            })
    void reportsTheNewerApisOfTheJdk(String member) {
        assertThatThrownBy(() -> rule(NewerApis.class).check(new ClassFileImporter().importClasses(NewerApis.class)))
                .hasMessageContaining("NewerApis.fold -> " + member + " may differ");
    }

    @Test
    void letsAPureFoldPass() {
        rule(PureWithPatterns.class).check(new ClassFileImporter().importClasses(PureWithPatterns.class));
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
