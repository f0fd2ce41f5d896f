package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A name that the previous release's manual offers is still there, or the changelog has an upgrade action for it. */
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class PreviousNamesTest {
    @Test
    void keepsTheSettingsCommandsRoutesAndMetrics() throws Exception {
        Set<Name> before = ReferenceNames.of(new Manual(Release.NEWEST.sources()));

        assertThat(before)
                .contains(
                        new Name("setting", "murmuration.data-dir"),
                        new Name("command", "journal dump"),
                        new Name("option", "backup", "--out"),
                        new Name("option", "backup", "--url"),
                        new Name("route", "GET", "/ready"),
                        new Name("route", "POST", "/groups/{group}/effects/retry"),
                        new Name("metric", "murmuration_asks_total"));
        requireActions(before, ReferenceNames.of(new Manual(Release.CHECKOUT)));
    }

    @Test
    void keepsTheTypesAndMembersThatThePagesName() throws Exception {
        Path sources = Release.NEWEST.sources();
        Set<List<String>> mentioned = ApiNames.mentionedIn(new Manual(sources));
        Set<Name> before = ApiNames.of(
                sources,
                Stream.of(Release.NEWEST.classPath().split(File.pathSeparator))
                        .map(Path::of)
                        .toList());
        Set<Name> now = ApiNames.of(Release.CHECKOUT, CurrentBuild.classPath());
        before.removeAll(ApiNames.membersOnlyOfRemovedTypes(before, now));
        before.removeIf(name -> !mentioned.contains(name.words()));

        assertThat(before)
                .contains(
                        new Name("io.murmuration", "Replica"),
                        new Name("member", "HttpApi", "authorizing"),
                        new Name("member", "limitingEffects"));
        requireActions(before, now);
    }

    private static void requireActions(Set<Name> before, Set<Name> now) throws Exception {
        assertThat(UpgradeActions.since(Release.NEWEST).unannounced(before, now))
                .as("Restore each name, or put it in backticks in an upgrade action in CHANGELOG.md.")
                .isEmpty();
    }
}
