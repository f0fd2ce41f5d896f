package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtMember;
import javassist.Modifier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The lists of {@link PublicApi} omit nothing that a release's packages, signatures or configuration offer. */
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class PublicApiTest {
    /** A new package of a library fails this test until it is named here, or as API in the root POM. */
    private static final Pattern INTERNAL = Pattern.compile("io\\.murmuration\\.("
            + "(actor|codec|core|data|pekko|rocksdb|security)" // with their subpackages
            + "|(http\\.json|machine\\.internal|spring\\.(offline|settings))" // likewise
            + "|(bootstrap|persistence|sharding|testkit\\.sim|tool)\\.[a-z]+" // only the subpackages
            + ")\\..+");

    private static final Pattern API_PACKAGE = Pattern.compile("<include>(io/murmuration[\\w/]*)/\\*\\.java</include>");
    private static final Pattern TYPE_IN_SIGNATURE = Pattern.compile("L(io/murmuration/[\\w/$]+)");
    private static final Pattern TYPE_IN_CONFIG = Pattern.compile("\"(io\\.murmuration\\.[\\w.$]+)\"");

    @Test
    void theJavadocCoversExactlyThePackagesThatAreNotInternal() throws Exception {
        Set<String> packages = new TreeSet<>();
        for (String module : libraries(CurrentBuild.successorsOf(Release.NEWEST))) {
            Path root = Release.CHECKOUT.resolve(module).resolve("src/main/java");
            try (Stream<Path> files = Files.walk(root)) {
                files.filter(Files::isRegularFile)
                        .map(file -> root.relativize(file.getParent()).toString())
                        .forEach(directory -> packages.add(directory.replace(File.separatorChar, '.')));
            }
        }

        assertThat(packages)
                .filteredOn(name -> !INTERNAL.matcher(name + ".Type").matches())
                .containsExactlyInAnyOrderElementsOf(apiPackages());
    }

    @OnNewestRelease
    void listsOnlyTypesOfTheRelease(Release release) throws Exception {
        Set<String> types = types(release).keySet();

        assertThat(PublicApi.of(release).listed())
                .contains("io.murmuration.Replica", "io.murmuration.actor.UserCodec")
                .doesNotContain("io.murmuration.core.log.LogSettings", "io.murmuration.actor.replica.StoreActor")
                .allMatch(types::contains);
    }

    @OnNewestRelease
    void listsThePublicTypesOfTheApiPackages(Release release) throws Exception {
        List<Path> libraries = new ArrayList<>();
        for (String module : libraries(release.modules())) {
            libraries.add(release.sources().resolve(module).resolve("src/main/java"));
        }
        Set<String> packages = apiPackages();
        Stream<String> offered = types(release).values().stream()
                .filter(type -> packages.contains(type.getPackageName()))
                .filter(type -> isVisible(type.getModifiers()))
                .map(CtClass::getName)
                .filter(name -> libraries.stream()
                        .anyMatch(root -> Files.exists(root.resolve(name.replace('.', '/') + ".java"))));

        assertListed(PublicApi.callable(release), offered.toList(), "io.murmuration.testkit.sim.SimulatedCluster");
    }

    @OnNewestRelease
    void listsTheTypesInTheSignaturesOfTheApi(Release release) throws Exception {
        PublicApi api = PublicApi.callable(release);
        Map<String, CtClass> types = types(release);
        Stream<String> offered = types.values().stream()
                .filter(type -> api.covers(type.getName()) && isAccessible(type.getName(), types))
                .flatMap(PublicApiTest::typesInSignatures)
                .filter(name -> isAccessible(name, types));

        assertListed(api, offered.toList(), "io.murmuration.core.model.Codec");
    }

    @OnNewestRelease
    void listsTheClassesThatConfigurationNames(Release release) throws Exception {
        Set<String> named = new TreeSet<>();
        for (String module : release.modules()) {
            Path file = release.sources().resolve(module).resolve("src/main/resources/reference.conf");
            if (Files.exists(file)) {
                matches(TYPE_IN_CONFIG, Files.readString(file)).forEach(named::add);
            }
        }

        assertListed(PublicApi.of(release), named, "io.murmuration.persistence.JournalPlugin");
    }

    @OnEarlierReleases
    void listsTheApiOfEarlierReleases(Release release) throws Exception {
        listsOnlyTypesOfTheRelease(release);
        listsThePublicTypesOfTheApiPackages(release);
        listsTheTypesInTheSignaturesOfTheApi(release);
        listsTheClassesThatConfigurationNames(release);
    }

    /** The packages from which the root POM generates the Javadoc. */
    private static Set<String> apiPackages() throws IOException {
        return matches(API_PACKAGE, Files.readString(Release.CHECKOUT.resolve("pom.xml")))
                .map(directory -> directory.replace('/', '.'))
                .collect(Collectors.toSet());
    }

    private static List<String> libraries(List<String> modules) {
        return modules.stream()
                .filter(module -> !module.startsWith("examples/") && !module.equals("benchmarks"))
                .toList();
    }

    private static void assertListed(PublicApi api, Collection<String> offered, String known) {
        assertThat(offered).contains(known);
        assertThat(offered.stream().filter(type -> !api.covers(type)).distinct().sorted())
                .as("types to add to the release's types.txt")
                .isEmpty();
    }

    private static Map<String, CtClass> types(Release release) throws Exception {
        ClassPool pool = new ClassPool();
        Map<String, CtClass> types = new TreeMap<>();
        try (JarFile jar = new JarFile(release.jar().toFile())) {
            for (JarEntry entry : jar.stream().toList()) {
                if (entry.getName().endsWith(".class")) {
                    CtClass type = pool.makeClass(jar.getInputStream(entry));
                    types.put(type.getName(), type);
                }
            }
        }
        return types;
    }

    private static Stream<String> typesInSignatures(CtClass type) {
        Stream<String> supertypes = Stream.concat(
                        Stream.of(type.getClassFile2().getSuperclass()),
                        Stream.of(type.getClassFile2().getInterfaces()))
                .map(name -> "L" + name.replace('.', '/'));
        Stream<String> members = Stream.<CtMember>concat(
                        Stream.of(type.getDeclaredBehaviors()), Stream.of(type.getDeclaredFields()))
                .filter(member -> isVisible(member.getModifiers()))
                .map(member -> member.getSignature() + member.getGenericSignature());
        return Stream.of(supertypes, members, Stream.ofNullable(type.getGenericSignature()))
                .flatMap(Function.identity())
                .flatMap(signature -> matches(TYPE_IN_SIGNATURE, signature))
                .map(name -> name.replace('/', '.'));
    }

    /** Whether a program can name the type. */
    private static boolean isAccessible(String name, Map<String, CtClass> types) {
        int nested = name.lastIndexOf('$');
        return isVisible(types.get(name).getModifiers())
                && (nested < 0 || isAccessible(name.substring(0, nested), types));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }
}
