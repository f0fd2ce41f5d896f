package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The lines under the heading "Upgrade actions" that the changelog has gained since a release. */
record UpgradeActions(List<String> lines) {
    private static final Pattern SECTION = Pattern.compile("(?ms)^### Upgrade actions$(.*?)(?=^#{2,3} |\\z)");

    static UpgradeActions since(Release release) throws IOException {
        return parse(Files.readString(Release.CHECKOUT.resolve("CHANGELOG.md")), release.version());
    }

    static UpgradeActions parse(String changelog, String version) {
        int released = changelog.indexOf("\n## " + version + "\n");
        assertThat(released).as("the changelog's heading for " + version).isNotNegative();
        return new UpgradeActions(SECTION.matcher(changelog.substring(0, released))
                .results()
                .flatMap(section -> section.group(1).lines())
                .toList());
    }

    boolean contain(String quotation) {
        return !quotation.isBlank() && lines.stream().anyMatch(line -> line.contains(quotation));
    }

    /** The names that are gone without a line that has all their words in code spans. */
    List<Name> unannounced(Set<Name> before, Set<Name> now) {
        List<Name> gone = before.stream().filter(name -> !now.contains(name)).toList();
        Set<List<String>> goneWords = gone.stream().map(Name::words).collect(Collectors.toSet());
        return gone.stream()
                // The action for a command or a type also covers its options or members.
                .filter(name -> name.words().size() == 1
                        || name.words().stream().map(List::of).noneMatch(goneWords::contains))
                .filter(name -> lines.stream().map(Manual::spans).noneMatch(name::isIn))
                .toList();
    }
}
