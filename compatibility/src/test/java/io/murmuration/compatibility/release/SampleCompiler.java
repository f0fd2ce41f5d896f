package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import io.murmuration.compatibility.release.Manual.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import javax.tools.Diagnostic;
import javax.tools.JavaFileObject;

/**
 * Compiles samples without holding this build to the code around them, which may use internals. It cuts each import,
 * declaration and statement that does not compile, until the rest does, and fails rather than touch a sample. A test
 * that reaches a cut statement is aborted there.
 */
record SampleCompiler(Javac javac, List<Sample> samples) {
    private static final String ABORT = "if (true) throw new org.opentest4j.TestAbortedException(\"cut\");";

    private record Cut(int start, int end, String replacement) {}

    /** Edits the source files in place. */
    void compile() throws IOException {
        List<Path> files = samples.stream().map(Sample::file).distinct().toList();
        for (var errors = javac.compile(files); !errors.isEmpty(); errors = javac.compile(files)) {
            assertThat(errors).allMatch(error -> error.getSource() != null);
            var byFile = errors.stream()
                    .collect(Collectors.groupingBy(
                            error -> Path.of(error.getSource().toUri())));
            for (var inFile : byFile.entrySet()) {
                cut(inFile.getKey(), inFile.getValue());
            }
        }
    }

    private void cut(Path file, List<Diagnostic<? extends JavaFileObject>> errors) throws IOException {
        Javac.Parsed parsed = Javac.parse(file);
        List<Cut> possible = possibleCuts(parsed);
        List<Cut> cuts = new ArrayList<>();
        for (Diagnostic<?> error : errors) {
            Cut cut = possible.stream()
                    .filter(each -> each.start <= error.getPosition() && error.getPosition() < each.end)
                    .min(Comparator.comparingInt(each -> each.end - each.start))
                    // Cutting the same place again would never end.
                    .filter(each -> !parsed.text().startsWith(ABORT, each.start) || each.replacement.isEmpty())
                    .orElseThrow(() -> new AssertionError(error));
            for (Sample sample : samples) {
                assertThat(sample.file().equals(file) && sample.overlaps(cut.start, cut.end))
                        .withFailMessage("The sample %s no longer compiles:%n%s", sample, errors)
                        .isFalse();
            }
            assertThat(parsed.text().substring(cut.start, cut.end))
                    .withFailMessage("Add the missing library to compatibility/pom.xml: %s", error)
                    .doesNotMatch("import (?!.*\\bio\\.murmuration\\.).*");
            System.out.println("Cut, because it is outside the samples: " + error);
            cuts.add(cut);
        }
        cuts.sort(Comparator.comparingInt(Cut::start));
        StringBuilder rest = new StringBuilder();
        int at = 0;
        for (Cut cut : cuts) {
            if (cut.start >= at) {
                // The line breaks stay, so that a failure names the lines of the release.
                String breaks = parsed.text().substring(cut.start, cut.end).replaceAll("[^\\n]", "");
                rest.append(parsed.text(), at, cut.start).append(cut.replacement + breaks);
                at = cut.end;
            }
        }
        Files.writeString(file, rest + parsed.text().substring(at));
    }

    private static List<Cut> possibleCuts(Javac.Parsed parsed) {
        List<Cut> cuts = new ArrayList<>();
        new TreePathScanner<Void, Void>() {
            @Override
            public Void scan(Tree tree, Void unused) {
                int end = tree == null ? 0 : parsed.end(tree);
                // The last character excludes a record's components, and the other parts of a declaration's head.
                if (end > 0 && ";}".indexOf(parsed.text().charAt(end - 1)) >= 0) {
                    switch (getCurrentPath().getLeaf()) {
                        case BlockTree _ -> cuts.add(new Cut(parsed.start(tree), end, ABORT));
                        case ClassTree _, CompilationUnitTree _ -> cuts.add(new Cut(parsed.start(tree), end, ""));
                        default -> {}
                    }
                }
                return super.scan(tree, null);
            }
        }.scan(new TreePath(parsed.unit()), null);
        return cuts;
    }
}
