package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks in all modules that methods and lines are short, the API is documented and the docs have no broken links. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TidyTest {

    private static final int METHOD_LINES_MAX = 69;
    private static final int COLUMNS_MAX = 120;

    private static final String MAIN = "src/main/java";
    private static final String TEST = "src/test/java";
    private static final String FIXTURES = "src/test/fixtures";

    /** The modules that users call; an example's classes are an application of their own. */
    private static final List<String> LIBRARIES = List.of(
            "framework/",
            "persistence/",
            "sharding/",
            "cluster-bootstrap/",
            "http/",
            "rocksdb/",
            "projections/",
            "testkit/",
            "chaos/",
            "spring-boot-starter/");

    /** Packages whose types are public only so that their neighbors can use them. */
    private static final Pattern INTERNAL =
            Pattern.compile("/io/murmuration/(actor|codec|core|data|pekko|security|http/json|spring/(offline|settings)|"
                    + "bootstrap/(admin|health)|(persistence|sharding|testkit/sim|tool)/\\w+)/");

    private static final Pattern LINK = Pattern.compile("\\]\\(<?([^)\\s>]+)|^\\[[^\\]]+\\]: (\\S+)");

    /** Spelled so that this file does not hold what it looks for. */
    private static final Pattern MACHINE_PATH = Pattern.compile("(?<![\\w.~$})-])/(tmp|work|root|home)/");

    private static final Pattern UNFINISHED = Pattern.compile("\\b(TO" + "DO|FIX" + "ME)\\b");

    private static final Pattern HISTORY = Pattern.compile("@(java\\.lang\\.)?[Dd]eprecated\\b|@since\\b");

    private static final SourceTree TREE = Sources.TREE;
    private final JavaSources mainSources = Sources.parseMain();
    private final JavaSources testSources = Sources.parseTests();

    @Test
    void findsTheSourcesItJudges() {
        assertThat(TREE.java(TEST))
                .contains(TREE.root().resolve("framework/runtime/src/test/java/io/murmuration/TidyTest.java"));
        assertThat(testSources.methodCount()).isPositive();
    }

    @Test
    void keepsMethodsBelowSeventyLines() {
        assertThat(mainSources.methodsLongerThan(METHOD_LINES_MAX)).isEmpty();
    }

    @Test
    void keepsLinesWithinTheColumns() {
        List<String> tooWide = new ArrayList<>();
        List<Path> sources = new ArrayList<>(TREE.java(MAIN));
        sources.addAll(TREE.java(TEST, FIXTURES));
        for (Path file : sources) {
            List<String> lines = SourceTree.lines(file);
            for (int i = 0; i < lines.size(); i++) {
                int columns = lines.get(i).codePointCount(0, lines.get(i).length());
                if (columns > COLUMNS_MAX) {
                    tooWide.add(TREE.name(file) + ":" + (i + 1) + " has " + columns + " columns.");
                }
            }
        }

        assertThat(tooWide).isEmpty();
    }

    @Test
    void marksEachPackageAsNullMarked() {
        Set<String> unmarked = new TreeSet<>();
        for (Path file : TREE.java(MAIN)) {
            Path info = file.resolveSibling("package-info.java");
            if (SourceTree.lines(info.toFile().exists() ? info : file).stream().noneMatch("@NullMarked"::equals)) {
                unmarked.add(TREE.name(info) + " is missing or does not say @NullMarked.");
            }
        }

        assertThat(unmarked).isEmpty();
    }

    @Test
    void documentsThePublicApi() {
        assertThat(mainSources.undocumented(name -> LIBRARIES.stream().anyMatch(name::startsWith)
                        && !INTERNAL.matcher(name).find()))
                .isEmpty();
    }

    /** A factory with Jackson's defaults shares a table of names between its parsers. */
    @Test
    void createsEachJacksonFactoryInOnePlace() {
        Pattern creation = Pattern.compile("new (Object|Json|CBOR)Mapper\\(\\)|(Json|CBOR)Mapper\\.builder\\(\\)"
                + "|new (Json|CBOR)Factory|(Json|CBOR)Factory\\.builder|(Mapper|JsonFactory|CBORFactory)::new");

        assertThat(TREE.java(MAIN).stream()
                        .filter(file -> LIBRARIES.stream().anyMatch(TREE.name(file)::startsWith))
                        .filter(file -> SourceTree.lines(file).stream().anyMatch(creation.asPredicate()))
                        .map(file -> file.getFileName().toString()))
                .containsExactly("Parsers.java");
    }

    @Test
    void noTestSleeps() {
        assertThat(testSources.sleeps()).isEmpty();
    }

    @Test
    void linksOnlyToFilesThatExist() {
        List<String> broken = new ArrayList<>();
        for (Path page : TREE.endingWith(".md")) {
            for (String link : links(page)) {
                String path = link.replaceFirst("[#?].*", "");
                boolean local = !path.isEmpty() && !path.matches("[a-z]+:.*");
                if (local && !Files.exists(page.resolveSibling(path))) {
                    broken.add(TREE.name(page) + " links to " + link + ", which does not exist.");
                }
            }
        }

        assertThat(broken).isEmpty();
    }

    private static List<String> links(Path page) {
        List<String> links = new ArrayList<>();
        boolean code = false;
        for (String line : SourceTree.lines(page)) {
            if (line.stripLeading().startsWith("```")) {
                code = !code;
            }
            Matcher link = LINK.matcher(code ? "" : line);
            while (link.find()) {
                links.add(link.group(1) == null ? link.group(2) : link.group(1));
            }
        }
        return links;
    }

    @Test
    void containsNoMachineSpecificPath() {
        assertThat(linesWith(MACHINE_PATH, TREE.files())).isEmpty();
    }

    @Test
    void leavesNothingMarkedAsUnfinished() {
        assertThat(linesWith(UNFINISHED, TREE.files())).isEmpty();
    }

    /** A replaced name is deleted, and the changelog gives the upgrade step. */
    @Test
    void deprecatesNothingAndDatesNothing() {
        assertThat(linesWith(HISTORY, TREE.java(MAIN))).isEmpty();
    }

    private static List<String> linesWith(Pattern pattern, List<Path> files) {
        List<String> found = new ArrayList<>();
        for (Path file : files) {
            List<String> lines = SourceTree.lines(file);
            for (int i = 0; i < lines.size(); i++) {
                if (pattern.matcher(lines.get(i)).find()) {
                    found.add(
                            TREE.name(file) + ":" + (i + 1) + " " + lines.get(i).strip());
                }
            }
        }
        return found;
    }
}
