package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.FeatureLevel;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A group works only from the floor on, so product code in any module has no reason to know a lower feature level,
 * unless it reads stored data, replays a log or activates the floor.
 */
final class OldLevelsTest {
    private static final SourceTree TREE = Sources.TREE;

    /** It builds the data of older releases, and checks its replay. */
    private static final String SIMULATOR = "testkit/src/main/java/io/murmuration/testkit/sim/";

    private static final List<String> READERS =
            List.of("ModelFormat", "Members", "RestorePoint", "BackupReader", "Json", "TextFormat");
    private static final List<String> REPLAY = List.of("ReplayRules");

    /**
     * A log has no lineage before its first activation, and members may differ in the entries that they have folded.
     */
    private static final List<String> ACTIVATION =
            List.of("CapabilityAnnouncement", "FoldedEntries", "ForkCheck", "HaltedReplica", "Leader", "LogState");

    private static final Pattern OLD_LEVEL = Pattern.compile("FeatureLevel\\.(" + namesUpToTheFloor()
            + ")\\b|[fF]eatureLevel(Max)?(\\(\\))? *([<>]=?|[=!]=) *[0-" + FeatureLevel.FLOOR + "]\\b");
    private static final Pattern FLOOR_TEST =
            Pattern.compile("([<>]=?|[=!]=) *FeatureLevel\\.FLOOR|FeatureLevel\\.FLOOR *([<>]=?|[=!]=)");

    @Test
    void onlyReadersReplayAndActivationNameALevelBelowTheFloor() {
        assertThat(classesWith(OLD_LEVEL))
                .containsExactlyInAnyOrderElementsOf(Stream.of(READERS, REPLAY, ACTIVATION)
                        .flatMap(List::stream)
                        .toList());
    }

    /** The others rely on these, so that none of them has a second way to work. */
    @Test
    void onlyTheseAskWhetherTheFloorIsActive() {
        assertThat(classesWith(FLOOR_TEST))
                .containsExactlyInAnyOrder(
                        // They activate it, or refuse a node that cannot.
                        "FloorActivation",
                        "FeatureActivation",
                        "OlderPeerCheck",
                        "Capabilities",
                        "GroupSettings",
                        // They wait for it, or report that wait.
                        "LeaderTasks",
                        "FeedDriver",
                        "GatewayArchive",
                        "MemberProbes",
                        "ReadyRule",
                        "ManagedExplainer",
                        // It reads an archive.
                        "CutBackup");
    }

    /** The floor's own name counts, because a test for it tells the lower levels apart. */
    private static String namesUpToTheFloor() {
        return Stream.of(FeatureLevel.class.getFields())
                .filter(field -> !List.of("FLOOR", "LATEST").contains(field.getName()))
                .filter(field -> levelOf(field) <= FeatureLevel.FLOOR)
                .map(Field::getName)
                .collect(Collectors.joining("|"));
    }

    private static int levelOf(Field constant) {
        try {
            return constant.getInt(null);
        } catch (IllegalAccessException e) {
            throw new LinkageError(constant + " is not public.", e);
        }
    }

    private static List<String> classesWith(Pattern pattern) {
        return TREE.java("src/main/java").stream()
                .filter(file -> !TREE.name(file).startsWith(SIMULATOR))
                .filter(file -> pattern.matcher(codeOf(file)).find())
                .map(file -> file.getFileName().toString().replace(".java", ""))
                .toList();
    }

    /** Without comments, and in one line, because a comparison may be wrapped. */
    private static String codeOf(Path file) {
        return SourceTree.lines(file).stream()
                .map(String::strip)
                .filter(line -> !line.startsWith("*") && !line.startsWith("/"))
                .collect(Collectors.joining(" "));
    }
}
