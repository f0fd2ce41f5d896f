package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks the docs against the code: samples are compiled, names exist, and quoted messages occur in the sources. A code
 * span that starts like a type is a name, and {@code Type#member} is a member. A span with a space is a quotation, in
 * which {@link #VALUE} stands for a value.
 */
final class PagesTest {
    /** The pages on which every name and quotation is checked. On the others only {@code Type#member} is. */
    private static final Set<String> STRICT = Set.of(
            "docs/internals/raft-conformance.md",
            "docs/operations/troubleshooting.md",
            "docs/internals/architecture.md",
            "docs/internals/raft.md",
            "docs/internals/state.md",
            "docs/internals/runtime.md",
            "docs/operations/membership.md");

    private static final String VALUE = "\u2026";
    private static final int QUOTATION_LETTERS_MIN = 8;

    private static final Pattern NAME = Pattern.compile("[A-Z]\\w*[a-z]\\w*(?:\\.[A-Z]\\w*)*(?:#\\w+)?");
    private static final Pattern MEMBER = Pattern.compile("[A-Z]\\w*(?:\\.[A-Z]\\w*)*#\\w+");
    private static final Pattern PLACE_OF_A_VALUE = Pattern.compile("\\{}|%[-,.0-9]*[a-z]");

    private static final Pattern MARK = Pattern.compile("// sample (\\S+) (begins|ends)");

    private static final List<Page> PAGES = Sources.TREE.endingWith(".md").stream()
            .map(file -> Page.read(Sources.TREE, file))
            .toList();

    private static final Set<String> DECLARED = new HashSet<>();
    private static final List<String> TEXTS = new ArrayList<>();

    @BeforeAll
    static void parseTheSources() {
        DECLARED.addAll(Sources.parseTests().declarations());
        JavaSources main = Sources.parseMain();
        DECLARED.addAll(main.declarations());
        TEXTS.addAll(main.texts(VALUE));
    }

    @Test
    void findsThePagesThatItJudges() {
        assertThat(PAGES).extracting(Page::name).containsAll(STRICT);
        assertThat(DECLARED).contains("PagesTest", "PagesTest#findsThePagesThatItJudges()", "Status#role");
    }

    // ---- samples

    @Test
    void showsOnlyCodeThatIsCompiled() {
        List<String> wrong = new ArrayList<>();
        for (Page page : PAGES) {
            for (Page.Sample sample : page.samples()) {
                String at = page.name() + ":" + sample.line();
                if (sample.file().isEmpty()) {
                    wrong.add(at + " shows code without saying where it is run; put a line"
                            + " <!-- sample: FILE#NAME --> above it, and the marks into that file.");
                } else if (!sample.lines().equals(region(sample))) {
                    wrong.add(at + " differs from the region " + sample.region() + " of " + sample.file() + ":\n"
                            + String.join("\n", region(sample)));
                }
            }
        }

        assertThat(wrong).isEmpty();
    }

    @Test
    void showsEachSampleThatIsMarked() {
        Set<String> shown = new TreeSet<>();
        PAGES.forEach(page -> page.samples().forEach(sample -> shown.add(sample.file() + "#" + sample.region())));
        Set<String> marked = new TreeSet<>();
        List<Path> files = new ArrayList<>(Sources.TREE.endingWith(".java"));
        files.addAll(Sources.TREE.endingWith(".conf"));
        for (Path file : files) {
            for (String line : SourceTree.lines(file)) {
                Matcher mark = MARK.matcher(line.strip());
                if (mark.matches()) {
                    marked.add(Sources.TREE.name(file) + "#" + mark.group(1));
                }
            }
        }

        assertThat(marked).isEqualTo(shown);
    }

    /** A region may end and begin again, to leave lines out. */
    private static List<String> region(Page.Sample sample) {
        List<String> lines = SourceTree.lines(Sources.TREE.root().resolve(sample.file()));
        List<String> shown = new ArrayList<>();
        int indent = -1;
        boolean inside = false;
        for (String line : lines) {
            if (line.strip().equals("// sample " + sample.region() + " begins")) {
                indent = indent < 0 ? line.indexOf('/') : indent;
                inside = true;
            } else if (line.strip().equals("// sample " + sample.region() + " ends")) {
                inside = false;
            } else if (inside) {
                shown.add(line.isBlank() ? "" : line.substring(indent));
            }
        }
        return indent < 0 || inside ? List.of("(there is no such region)") : shown;
    }

    // ---- names

    @Test
    void namesOnlyWhatExists() {
        List<String> unknown = new ArrayList<>();
        for (Page page : PAGES) {
            Pattern names = STRICT.contains(page.name()) ? NAME : MEMBER;
            for (Page.Span span : page.spans()) {
                if (names.matcher(span.text()).matches() && !exists(span.text())) {
                    unknown.add(
                            page.name() + ":" + span.line() + " names " + span.text() + ", which no source declares.");
                }
            }
        }

        assertThat(unknown).isEmpty();
    }

    /** A named member of a test class must be a test, because a helper proves nothing. */
    private static boolean exists(String name) {
        String type = name.replaceFirst("#.*", "");
        boolean test = name.contains("#") && type.matches("\\w+(Test|IT)");
        return declared(test ? name + "()" : name);
    }

    private static boolean declared(String name) {
        return DECLARED.contains(name) || DECLARED.stream().anyMatch(known -> known.endsWith("." + name));
    }

    @Test
    void linksEachNameToItsOwnFile() {
        List<String> wrong = new ArrayList<>();
        for (Page page : PAGES) {
            for (Page.Span span : page.spans()) {
                if (!span.label().isEmpty() && !labelled(page, span)) {
                    wrong.add(
                            page.name() + ":" + span.line() + " links " + span.text() + " by the label " + span.label()
                                    + ", which stands for " + page.labels().get(span.label()) + ".");
                }
            }
        }

        assertThat(wrong).isEmpty();
    }

    private static boolean labelled(Page page, Page.Span span) {
        String target = page.labels().get(span.label());
        return target != null
                && target.endsWith("/" + span.label() + ".java")
                && span.text().matches(Pattern.quote(span.label()) + "([.#].*)?");
    }

    // ---- quotations

    @Test
    void quotesOnlyWhatTheCodeSays() {
        List<String> said = TEXTS.stream()
                .map(text -> PLACE_OF_A_VALUE.matcher(text).replaceAll(VALUE))
                .toList();
        List<String> wrong = new ArrayList<>();
        for (Page page : strict()) {
            for (Page.Span span : page.spans()) {
                if (span.text().contains(" ") && !isSaid(span.text(), said)) {
                    wrong.add(page.name() + ":" + span.line() + " quotes \"" + span.text() + "\", which no code says.");
                }
            }
        }

        assertThat(wrong).isEmpty();
    }

    /** A quotation that spans lines would escape the checks. */
    @Test
    void endsEachQuotationOnItsLine() {
        List<String> open = new ArrayList<>();
        for (Page page : strict()) {
            page.oddLines().forEach(line -> open.add(page.name() + ":" + line + " leaves a quotation open."));
        }

        assertThat(open).isEmpty();
    }

    private static boolean isSaid(String quotation, List<String> said) {
        List<String> parts = List.of(quotation.split(VALUE));
        boolean telling = parts.stream().anyMatch(part -> part.length() >= QUOTATION_LETTERS_MIN);
        return telling && said.stream().anyMatch(text -> containsInOrder(text, parts));
    }

    private static boolean containsInOrder(String text, List<String> parts) {
        int from = 0;
        for (String part : parts) {
            int at = text.indexOf(part, from);
            if (at < 0) {
                return false;
            }
            from = at + part.length();
        }
        return true;
    }

    private static List<Page> strict() {
        return PAGES.stream().filter(page -> STRICT.contains(page.name())).toList();
    }
}
