package io.murmuration.compatibility.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.compatibility.release.Manual.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Edits the programs of a release, as an upgrade action tells users to. {@code docs/internals/releasing.md} describes
 * the text. A step that is {@code internal} needs no action, but may change neither an example nor a sample.
 */
record UpgradeStep(String name, String text) {
    private static final Pattern HEAD = Pattern.compile("\\A(changelog|internal): (.+)\\n");
    private static final Pattern REPLACEMENT = Pattern.compile("\\n*in: (.+)\\n((?:-.*\\n)+)((?:\\+.*\\n)*)");

    static List<UpgradeStep> all() throws IOException {
        List<UpgradeStep> steps = new ArrayList<>();
        for (Path file : Manual.files(Path.of("src/test/upgrade-steps"), "")) {
            steps.add(new UpgradeStep(file.getFileName().toString(), Files.readString(file)));
        }
        return steps;
    }

    void applyTo(Manual manual, UpgradeActions actions) throws IOException {
        assertThat(text).as(name).containsPattern(HEAD);
        assertThat(REPLACEMENT.matcher(HEAD.matcher(text).replaceFirst("")).replaceAll(""))
                .as("the lines of %s that belong to no replacement", name)
                .isBlank();
        MatchResult head = HEAD.matcher(text).results().findFirst().orElseThrow();
        boolean internal = head.group(1).equals("internal");
        assertThat(internal || actions.contain(head.group(2)))
                .withFailMessage("%s quotes no upgrade action since the previous release: %s", name, head.group(2))
                .isTrue();
        List<String> before = promised(manual);
        for (MatchResult replacement : REPLACEMENT.matcher(text).results().toList()) {
            replace(manual.checkout(), replacement.group(1), lines(replacement.group(2)), lines(replacement.group(3)));
        }
        assertThat(!internal || promised(manual).equals(before))
                .withFailMessage("%s changes an example or a sample, so it must quote an upgrade action.", name)
                .isTrue();
    }

    private void replace(Path checkout, String glob, String old, String replacement) throws IOException {
        PathMatcher matcher = checkout.getFileSystem().getPathMatcher("glob:" + glob);
        boolean applies = false;
        for (Path file : Manual.files(checkout, "")) {
            if (matcher.matches(checkout.relativize(file))
                    && Files.readString(file).contains(old)) {
                Files.writeString(file, Files.readString(file).replace(old, replacement));
                applies = true;
            }
        }
        assertThat(applies)
                .withFailMessage("%s no longer applies, because %s lacks: %s", name, glob, old)
                .isTrue();
    }

    private static String lines(String marked) {
        return marked.lines().map(line -> line.substring(1)).collect(Collectors.joining("\n"));
    }

    private static List<String> promised(Manual manual) throws IOException {
        List<String> texts = new ArrayList<>(manual.pages());
        for (Sample sample : manual.samples()) {
            texts.add(sample.text());
        }
        for (Path file : Manual.files(manual.checkout().resolve("examples"), "")) {
            texts.add(Files.readString(file, ISO_8859_1));
        }
        return texts;
    }
}
