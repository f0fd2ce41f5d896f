package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.core.model.FeatureLevel;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** The groups of a stopped cluster. In each, n1 has led, and ends with entries that it could not commit. */
enum StoppedGroup {
    /** n2 has then led with n3, and has uncommitted commands of its own. Those of n1 are at committed indices. */
    CONFLICTING,

    /** n3 lacks acknowledged commands, which the others have compacted into a snapshot. */
    LAGGING,

    /** n1 and n2 have the joint configuration that removes n2. It is uncommitted, because n3 lacks it. */
    JOINT,

    /** Only n1 has the joint configuration that removes n3, so a majority without n1 discards it. */
    JOINT_ON_LEADER,

    /** Like {@link #CONFLICTING}, with entities. */
    ENTITIES,

    /** The snapshot of n3 has another entity than those of the others, because its fold was faulty. */
    DIFFERING;

    static List<StoppedGroup> at(int level) {
        return Stream.of(values())
                .filter(group -> switch (group) {
                    case CONFLICTING, LAGGING, JOINT, JOINT_ON_LEADER -> true;
                    case ENTITIES -> level >= FeatureLevel.PENDING_WORK;
                    case DIFFERING -> foldsEntitiesOnEachMember(level);
                })
                .toList();
    }

    private static boolean foldsEntitiesOnEachMember(int level) {
        return level == FeatureLevel.PENDING_WORK || level == FeatureLevel.CHECKED_REPLAY;
    }

    String group() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean changesMembers() {
        return this == JOINT || this == JOINT_ON_LEADER;
    }

    boolean hasEntities() {
        return this == ENTITIES || this == DIFFERING;
    }

    Group<?> definition(Function<Diary.Errand, CompletionStage<?>> handler) {
        return hasEntities() ? DiaryGroups.entities(group(), handler) : DiaryGroups.plain(group(), handler);
    }

    /** Whether the group serves while only these two nodes run. */
    boolean servesWith(List<String> majority, int level) {
        return switch (this) {
            case CONFLICTING, LAGGING -> true;
            case JOINT -> !majority.contains("n2");
            case JOINT_ON_LEADER -> majority.contains("n2");
            // The leader first compares the entities of all members.
            case ENTITIES, DIFFERING -> !foldsEntitiesOnEachMember(level);
        };
    }

    /** Reads linearizably from one replica. */
    Diary read(Replica<?> replica) {
        return join(hasEntities() ? replica.query(new DiaryGroups.Read()) : replica.read(Diary.class::cast));
    }
}
