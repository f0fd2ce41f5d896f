package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.entities.UnreadableEntity;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.spi.EntityRefused;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The entities that other members cannot read, while those fold commands themselves. The leader's dry runs refuse their
 * commands, because such a member could not apply one, and would serve no entity until it had fetched a snapshot. The
 * refusal is logged, so a report that is late, doubled or lost cannot make replicas diverge. It holds one bounded
 * report for each member. Not thread-safe.
 */
final class WithheldEntities {
    private record Report(Set<String> keys, long expiresAt) {}

    private final Map<String, Report> reports = new TreeMap<>();

    void reported(String node, List<String> keys, long now) {
        if (keys.isEmpty()) {
            reports.remove(node);
        } else {
            reports.put(node, new Report(Set.copyOf(keys), Deadline.after(now, MachineRpc.CannotRead.VALID_NANOS)));
        }
    }

    /** A member that has stopped or was rolled back no longer repeats its report. No member reads a logged result. */
    void expire(boolean logsResults, long now) {
        if (!reports.isEmpty()) {
            reports.values().removeIf(report -> logsResults || Deadline.due(report.expiresAt(), now));
        }
    }

    /** Throws {@link EntityRefused} if a member cannot read the entity. */
    void requireReadable(String key) {
        reports.forEach((node, report) -> {
            if (report.keys().contains(key)) {
                String problem = "The entity " + key + " cannot be read by the release on " + node + ".";
                throw new EntityRefused(
                        problem + " Roll that node back, or deploy a release on it that reads the entity.",
                        new UnreadableEntity(key, new IllegalStateException(problem)));
            }
        });
    }
}
