package io.murmuration.compatibility.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The pages for users in a checkout: the READMEs of the project and the examples, and the docs without internals. */
record Manual(Path checkout) {
    private static final Pattern PAGE =
            Pattern.compile("README\\.md|examples/[^/]+/README\\.md|docs/(?!internals/).*\\.md");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^<!-- sample: (\\S+)#(\\S+) -->$");
    private static final Pattern SPAN = Pattern.compile("`([^`\\n]+)`");

    /** A code block of a page, which equals the marked regions of a source file. */
    record Sample(Path file, String name) {
        /** A sample has several regions if the page leaves lines out. */
        List<MatchResult> regions() throws IOException {
            return Pattern.compile("(?s)// sample %1$s begins\\n.*?// sample %1$s ends".formatted(Pattern.quote(name)))
                    .matcher(Files.readString(file))
                    .results()
                    .toList();
        }

        String text() throws IOException {
            return String.join("\n", regions().stream().map(MatchResult::group).toList());
        }

        boolean overlaps(long start, long end) throws IOException {
            return regions().stream().anyMatch(region -> region.start() < end && start < region.end());
        }

        @Override
        public String toString() {
            return file.getFileName() + "#" + name;
        }
    }

    List<String> pages() throws IOException {
        List<String> pages = new ArrayList<>();
        for (Path file : files(checkout, ".md")) {
            if (PAGE.matcher(checkout.relativize(file).toString()).matches()) {
                pages.add(Files.readString(file));
            }
        }
        return pages;
    }

    String page(String name) throws IOException {
        return Files.readString(checkout.resolve("docs").resolve(name));
    }

    List<Sample> samples() throws IOException {
        return pages().stream()
                .flatMap(page -> SAMPLE.matcher(page).results())
                .map(mark -> new Sample(checkout.resolve(mark.group(1)), mark.group(2)))
                .distinct()
                .toList();
    }

    /** The code spans of a text, outside its code blocks. */
    static List<String> spans(String text) {
        return SPAN.matcher(text.replaceAll("(?ms)^ *```.*?^ *```", ""))
                .results()
                .map(span -> span.group(1))
                .toList();
    }

    /** The files below a directory, which need not exist, whose names end with the suffix. */
    static List<Path> files(Path directory, String suffix) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        List<Path> found = new ArrayList<>();
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.sorted().toList()) {
                // Other tests create and delete files in the build directories meanwhile.
                if (Files.isDirectory(child) && !child.endsWith("target") && !child.endsWith(".git")) {
                    found.addAll(files(child, suffix));
                } else if (Files.isRegularFile(child) && child.toString().endsWith(suffix)) {
                    found.add(child);
                }
            }
        }
        return List.copyOf(found);
    }
}
