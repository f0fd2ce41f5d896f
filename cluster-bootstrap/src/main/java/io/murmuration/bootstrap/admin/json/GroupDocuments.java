package io.murmuration.bootstrap.admin.json;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.murmuration.ReplicaRole;
import io.murmuration.actor.table.TableEngine.CacheUse;
import io.murmuration.core.model.Epoch;
import io.murmuration.machine.internal.IndexProgress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The responses of the routes below {@code groups/GROUP}. */
public interface GroupDocuments {
    /** What a status and an explanation have in common. */
    sealed interface ReplicaHealth {
        String group();

        String node();

        boolean healthy();

        @Nullable
        String groupId();

        @Nullable
        String role();

        default ReplicaRole replicaRole() {
            return ReplicaRole.of(Objects.toString(role(), ""));
        }
    }

    /** Only a group of a sharded service has {@code service} and {@code moving}. */
    record GroupStatus(
            String group,
            String groupId,
            String node,
            boolean healthy,
            @Nullable String why,
            String role,
            long term,
            @Nullable String leader,
            long last,
            long durable,
            long commit,
            long applied,
            long snapshot,
            long logBytes,
            int featureLevel,
            int machineVersion,
            int timers,
            int effects,
            int idempotencyKeys,
            @Nullable String change,
            List<String> members,
            List<String> outgoing,
            List<String> learners,
            Map<String, Long> matched,
            @JsonInclude(NON_NULL) @Nullable EntityTable entities,
            @JsonInclude(NON_NULL) @Nullable String service,
            @JsonInclude(NON_NULL) @Nullable Boolean moving,
            boolean drained)
            implements ReplicaHealth {}

    /** Only a table on disk has the last three. */
    @JsonInclude(NON_NULL)
    record EntityTable(
            String storage,
            long count,
            long bytes,
            @Nullable List<IndexProgress> building,
            @Nullable List<Problem> schema,
            @Nullable Long diskBytes,
            @Nullable Long unwrittenBytes,
            @Nullable CacheUse cache) {}

    record GroupExplanation(
            String group,
            String node,
            boolean healthy,
            String summary,
            List<Problem> findings,
            @Nullable String groupId,
            String role)
            implements ReplicaHealth {}

    record Problem(String kind, @Nullable String about, String sentence) {}

    /** The part of a view that the tool reads. The rest is for the console. */
    record ViewTiming(boolean quiescent, long electionTimeoutMillis, long nowMillis) {}

    record PendingPage<T>(
            String group,
            String node,
            @Nullable String leader,
            @Nullable String why,
            long index,
            int total,
            @Nullable String next,
            List<T> items,
            @JsonInclude(NON_NULL) @Nullable String hold) {}

    record TimerItem(
            String id,
            String key,
            String type,
            long dueInMillis,
            String state,
            @Nullable String waitsFor,
            @Nullable String error) {}

    record EffectItem(
            String id,
            String key,
            String type,
            long index,
            long ageMillis,
            int ahead,
            int attempts,
            @Nullable String error) {}

    record GroupMembers(String group, List<String> voters, List<String> outgoing, List<String> learners) {}

    record Verified(
            String group,
            long index,
            boolean consistent,
            List<String> differing,
            Map<String, String> hashes,
            Map<String, String> unanswered) {}

    record BackupTaken(String backup, String group, String groupId, long index, String taken, long bytes) {}

    record LogPosition(
            String group,
            UUID groupId,
            long index,
            long term,
            long nonce,
            String readiness,
            @Nullable List<Epoch> epochs) {}

    record Transferred(String group, String leader) {}

    record SnapshotTaken(String group, String node, long index) {}

    record Reseeded(String group, String node, long applied) {}

    /** The result of any other request. */
    record Completed(String group, String node) {}
}
