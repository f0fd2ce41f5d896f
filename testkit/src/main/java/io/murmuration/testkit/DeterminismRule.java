package io.murmuration.testkit;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ArchUnit rule that reports nondeterministic calls in folds: clocks, randomness, identity hashes, I/O and anything
 * else that may differ between nodes. It follows calls through all imported classes, and reports the call path to each
 * violation.
 *
 * <pre>{@code
 * @Test
 * void foldsAreTheSameOnEveryNode() {
 *     DeterminismRule.forClassesIn("com.example.ledger").check(new ClassFileImporter().importPackages("com.example"));
 * }
 * }</pre>
 *
 * <p>It cannot detect the iteration order of a {@code HashSet} or {@code Map.of} (see {@link StateMachineTestKit} and
 * {@link io.murmuration.testkit.sim.SimulatedCluster}), an array's identity-based {@code hashCode}, reflection, or
 * interface calls whose target is chosen at run time. It needs {@code com.tngtech.archunit:archunit} on the test class
 * path.
 */
public final class DeterminismRule {
    private static final String META_TIME = "use Meta.time() or Meta.elapsed()";
    private static final String META_RANDOM = "use Meta.newRandom()";
    private static final String IN_COMMAND = "read it before creating the command, and put the value into the command";
    private static final String NAME_IT = "specify the locale, zone or charset";
    private static final String SAME_THREAD = "do the work on the calling thread";

    /**
     * Members that a fold must not reach.
     *
     * @param owner a fully qualified class name, or a prefix that ends with a dot or, for nested classes, a dollar sign
     * @param members the names of the methods and constructors, or empty for all
     * @param parameters matches the parameter types
     * @param instead the remedy
     */
    private record Forbidden(String owner, List<String> members, Predicate<List<String>> parameters, String instead) {
        static Forbidden all(String owner, String instead) {
            return new Forbidden(owner, List.of(), any -> true, instead);
        }

        static Forbidden any(String owner, String instead, String... members) {
            return new Forbidden(owner, List.of(members), any -> true, instead);
        }

        static Forbidden exactly(String owner, int parameters, String instead, String... members) {
            return new Forbidden(owner, List.of(members), types -> types.size() == parameters, instead);
        }

        boolean covers(AccessTarget target, JavaClass holder) {
            String type = holder.getName();
            boolean owned = (owner.endsWith(".") || owner.endsWith("$")) ? type.startsWith(owner) : type.equals(owner);
            return owned
                    && (members.isEmpty() || members.contains(target.getName()))
                    && parameters.test(parametersOf(target));
        }

        private static List<String> parametersOf(AccessTarget target) {
            return target instanceof AccessTarget.CodeUnitAccessTarget called
                    ? called.getRawParameterTypes().stream()
                            .map(JavaClass::getName)
                            .toList()
                    : List.of();
        }
    }

    private static final String NEW = JavaConstructor.CONSTRUCTOR_NAME;
    /** The parameter lists of the String constructors that use the default charset. */
    private static final Set<List<String>> BYTES_ALONE = Set.of(List.of("[B"), List.of("[B", "int", "int"));

    private static final List<Forbidden> FORBIDDEN = List.of(
            Forbidden.any("java.lang.System", META_TIME, "currentTimeMillis", "nanoTime"),
            Forbidden.any("java.lang.System", IN_COMMAND, "getenv", "getProperty", "getProperties", "lineSeparator"),
            Forbidden.any("java.lang.Boolean", IN_COMMAND, "getBoolean"),
            Forbidden.any("java.lang.Integer", IN_COMMAND, "getInteger"),
            Forbidden.any("java.lang.Long", IN_COMMAND, "getLong"),
            Forbidden.any("java.lang.System", "compare contents", "identityHashCode"),
            Forbidden.any("java.util.Objects", "compare contents", "toIdentityString"),
            Forbidden.any("java.lang.System", IN_COMMAND, "in", "console"),
            Forbidden.any("java.lang.IO", IN_COMMAND, "readln"),
            Forbidden.all("java.lang.ScopedValue", IN_COMMAND),
            Forbidden.any("java.time.Instant", META_TIME, "now"),
            Forbidden.any("java.time.LocalDate", META_TIME, "now"),
            Forbidden.any("java.time.LocalTime", META_TIME, "now"),
            Forbidden.any("java.time.LocalDateTime", META_TIME, "now"),
            Forbidden.any("java.time.OffsetDateTime", META_TIME, "now"),
            Forbidden.any("java.time.OffsetTime", META_TIME, "now"),
            Forbidden.any("java.time.ZonedDateTime", META_TIME, "now"),
            Forbidden.any("java.time.Year", META_TIME, "now"),
            Forbidden.any("java.time.YearMonth", META_TIME, "now"),
            Forbidden.any("java.time.MonthDay", META_TIME, "now"),
            Forbidden.all("java.time.Clock", META_TIME),
            Forbidden.all("java.time.InstantSource", META_TIME),
            Forbidden.any("java.time.chrono.", META_TIME, "now", "dateNow"),
            Forbidden.exactly("java.util.Date", 0, META_TIME, NEW),
            Forbidden.any("java.util.Calendar", META_TIME, "getInstance"),
            Forbidden.any("java.util.GregorianCalendar", META_TIME, NEW),
            Forbidden.any("java.time.ZoneId", NAME_IT, "systemDefault"),
            Forbidden.any("java.util.TimeZone", NAME_IT, "getDefault"),
            Forbidden.any("java.util.Locale", NAME_IT, "getDefault"),
            Forbidden.any("java.nio.charset.Charset", NAME_IT, "defaultCharset"),
            Forbidden.exactly(
                    "java.text.",
                    0,
                    NAME_IT,
                    "getInstance",
                    "getNumberInstance",
                    "getIntegerInstance",
                    "getCurrencyInstance",
                    "getPercentInstance",
                    "getCompactNumberInstance"),
            Forbidden.any(
                    "java.time.format.DateTimeFormatter",
                    "let the caller format the reply",
                    "ofLocalizedDate",
                    "ofLocalizedTime",
                    "ofLocalizedDateTime",
                    "ofLocalizedPattern"),
            Forbidden.any("java.util.Locale", IN_COMMAND, "availableLocales", "getAvailableLocales"),
            Forbidden.any("java.util.Currency", IN_COMMAND, "availableCurrencies", "getAvailableCurrencies"),
            Forbidden.any("java.util.TimeZone", IN_COMMAND, "availableIDs", "getAvailableIDs"),
            Forbidden.exactly("java.lang.String", 0, NAME_IT, "toLowerCase", "toUpperCase", "getBytes"),
            new Forbidden("java.lang.String", List.of(NEW), BYTES_ALONE::contains, NAME_IT),
            Forbidden.exactly("java.lang.String", 2, NAME_IT, "format"),
            Forbidden.any("java.lang.String", NAME_IT, "formatted"),
            Forbidden.any("java.lang.Math", META_RANDOM, "random"),
            Forbidden.any("java.lang.StrictMath", META_RANDOM, "random"),
            Forbidden.exactly("java.util.Random", 0, META_RANDOM, NEW),
            Forbidden.exactly("java.util.SplittableRandom", 0, META_RANDOM, NEW),
            Forbidden.all("java.util.concurrent.ThreadLocalRandom", META_RANDOM),
            Forbidden.all("java.security.SecureRandom", META_RANDOM),
            Forbidden.any("java.util.random.RandomGenerator", META_RANDOM, "of", "getDefault"),
            Forbidden.any("java.util.random.RandomGenerator$", META_RANDOM, "of"),
            Forbidden.any("java.util.random.RandomGeneratorFactory", META_RANDOM, "getDefault"),
            Forbidden.exactly("java.util.random.RandomGeneratorFactory", 0, META_RANDOM, "create"),
            Forbidden.any("java.util.UUID", META_RANDOM, "randomUUID"),
            Forbidden.exactly("java.util.Collections", 1, META_RANDOM, "shuffle"),
            Forbidden.all("java.util.IdentityHashMap", "compare contents"),
            Forbidden.all("java.util.WeakHashMap", "keep what the state needs in the state"),
            Forbidden.any("java.lang.Enum", "use its name", "hashCode"),
            Forbidden.all("java.lang.Thread", SAME_THREAD),
            Forbidden.all("java.lang.Thread$Builder", SAME_THREAD),
            Forbidden.all("java.util.concurrent.StructuredTaskScope", SAME_THREAD),
            Forbidden.any("java.util.stream.Gatherers", SAME_THREAD, "mapConcurrent"),
            Forbidden.all("java.util.concurrent.Executors", SAME_THREAD),
            Forbidden.all("java.util.concurrent.ForkJoinPool", SAME_THREAD),
            Forbidden.all("java.nio.file.", IN_COMMAND),
            Forbidden.any("java.io.File", IN_COMMAND, "exists", "length", "list", "listFiles", "lastModified"),
            Forbidden.all("java.io.FileInputStream", IN_COMMAND),
            Forbidden.all("java.io.FileReader", IN_COMMAND),
            Forbidden.all("java.io.RandomAccessFile", IN_COMMAND),
            Forbidden.all("java.io.FileOutputStream", "let the caller act on the reply"),
            Forbidden.all("java.io.FileWriter", "let the caller act on the reply"),
            Forbidden.all("java.net.", IN_COMMAND),
            Forbidden.all("java.sql.", IN_COMMAND));

    private DeterminismRule() {}

    /**
     * Creates the rule for the classes that contain folds.
     *
     * @param packages the packages to check, including their subpackages
     * @return the rule; check it against an import of these packages and of all called code that it should follow
     */
    public static ArchRule forClassesIn(String... packages) {
        String[] withSub = Stream.of(packages)
                .map(name -> name.endsWith("..") ? name : name + "..")
                .toArray(String[]::new);
        return ArchRuleDefinition.classes()
                .that()
                .resideInAnyPackage(withSub)
                .should(reachNothingThatDiffers())
                .because("every replica applies the same commands and must reach the same state");
    }

    /**
     * Returns the rule's condition, for use in your own rules.
     *
     * @return a condition on the classes that contain folds
     */
    public static ArchCondition<JavaClass> reachNothingThatDiffers() {
        return new ArchCondition<>("reach nothing that may differ from node to node") {
            /* The methods that this evaluation has inspected. Most are reached from many others. */
            private final Map<JavaCodeUnit, Body> bodies = new ConcurrentHashMap<>();

            @Override
            public void check(JavaClass holder, ConditionEvents events) {
                holder.getCodeUnits().forEach(unit -> follow(holder, unit, bodies, events));
            }

            @Override
            public void finish(ConditionEvents events) {
                bodies.clear();
            }
        };
    }

    /** Searches breadth first, so that the reported call path is a shortest one. */
    private static void follow(
            JavaClass holder, JavaCodeUnit start, Map<JavaCodeUnit, Body> bodies, ConditionEvents events) {
        Set<JavaCodeUnit> seen = new HashSet<>(List.of(start));
        ArrayDeque<CallPath> next = new ArrayDeque<>(List.of(new CallPath(null, start)));
        while (!next.isEmpty()) {
            CallPath path = next.remove();
            Body body = bodies.computeIfAbsent(path.last(), DeterminismRule::inspect);
            for (String violation : body.violations()) {
                events.add(SimpleConditionEvent.violated(holder, path + " -> " + violation));
            }
            for (JavaCodeUnit callee : body.callees()) {
                if (seen.add(callee)) {
                    next.add(new CallPath(path, callee));
                }
            }
        }
    }

    private record CallPath(@Nullable CallPath caller, JavaCodeUnit last) {
        @Override
        public String toString() {
            return (caller == null ? "" : caller + " -> ") + name(last.getOwner(), last.getName());
        }
    }

    /** What a method itself does wrong, and what it calls. */
    private record Body(List<String> violations, List<JavaCodeUnit> callees) {}

    private static Body inspect(JavaCodeUnit unit) {
        Body body = new Body(new ArrayList<>(), new ArrayList<>());
        unit.getAccessesFromSelf().forEach(access -> {
            AccessTarget target = access.getTarget();
            forbidden(target)
                    .map(found -> name(target.getOwner(), target.getName()) + " may differ from node to node; "
                            + found.instead() + " (" + access.getSourceCodeLocation() + ")")
                    .ifPresent(body.violations()::add);
            called(target).ifPresent(body.callees()::add);
        });
        return body;
    }

    private static Optional<Forbidden> forbidden(AccessTarget target) {
        // In bytecode, a call to an enum constant's hashCode names the enum, not the declaring class Enum.
        JavaClass named = target.getOwner();
        JavaClass declaring = target.resolveMember().map(JavaMember::getOwner).orElse(named);
        return FORBIDDEN.stream()
                .filter(each -> each.covers(target, named) || each.covers(target, declaring))
                .findFirst();
    }

    /** Returns the target of a call if it was imported. Calls inside the JDK are not followed. */
    private static Optional<JavaCodeUnit> called(AccessTarget target) {
        return target instanceof AccessTarget.CodeUnitAccessTarget unit
                        && !target.getOwner().getPackageName().startsWith("java")
                ? unit.resolveMember().map(JavaCodeUnit.class::cast)
                : Optional.empty();
    }

    private static String name(JavaClass owner, String member) {
        return owner.getSimpleName() + "." + (member.equals(NEW) ? "new" : member);
    }
}
