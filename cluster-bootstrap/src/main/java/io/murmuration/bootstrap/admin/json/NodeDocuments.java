package io.murmuration.bootstrap.admin.json;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.murmuration.actor.driver.EntityScans;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Problem;
import io.murmuration.bootstrap.admin.json.GroupDocuments.ReplicaHealth;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Transferred;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The responses about a whole node, and those that any route can give. */
public interface NodeDocuments {
    /** A refusal of the credentials has no code. */
    record ApiError(String error, @Nullable String code) {}

    /** A request that is still running has an operation and its progress. Any result may have a note. */
    @JsonInclude(NON_NULL)
    record RequestState(
            @Nullable String operation,
            @Nullable String progress,
            @Nullable String note) {}

    record NodeName(String node) {}

    /** The response of {@code groups} or {@code explain}. Only the latter has the last four. */
    record NodeHealth<G extends ReplicaHealth>(
            String node,
            boolean healthy,
            @Nullable String why,
            @Nullable List<String> services,
            List<G> groups,
            @JsonInclude(NON_NULL) @Nullable Set<String> scanning,
            @JsonInclude(NON_NULL) @Nullable Map<String, EntityScans.Unreadable> unreadable,
            @JsonInclude(NON_NULL) @Nullable List<Problem> findings,
            @JsonInclude(NON_NULL) @Nullable Boolean chainExpired) {
        public boolean hasServices() {
            return services != null && !services.isEmpty();
        }
    }

    /** If the list may be incomplete, {@code why} gives the reason. */
    record NodeList(String node, @Nullable String why, List<Other> others) {
        public record Other(String node, @Nullable String url) {}
    }

    /** Only a drain of replicas has {@code services}. */
    record Drained(
            String node,
            boolean complete,
            List<Transferred> moved,
            List<Remaining> remaining,
            @JsonInclude(NON_NULL) @Nullable List<Service> services) {
        public record Remaining(String group, String why) {}

        public record Service(
                String service,
                String state,
                int replicas,
                @Nullable String why) {}
    }
}
