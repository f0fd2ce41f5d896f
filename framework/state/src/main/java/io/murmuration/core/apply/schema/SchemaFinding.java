package io.murmuration.core.apply.schema;

import io.murmuration.machine.internal.IndexSpec;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.machine.internal.IndexStates.Stale;
import io.murmuration.machine.internal.PendingUpgrade;
import io.murmuration.machine.internal.SchemaCheck;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.TypeHistory;
import java.util.ArrayList;
import java.util.List;

/** What an operator should know about the tables, kinds and indices of a replica that serves. */
public record SchemaFinding(Kind kind, String sentence) {
    /** All but the last need an operator. */
    public enum Kind {
        UNDECLARED_DATA,
        INDEX_INVALID,
        INDEX_BLOCKED,
        UPGRADE_FAILED,
        DROPS_FIELDS,
        PENDING
    }

    /** Reads a few cells for each table, kind and index. */
    public static List<SchemaFinding> of(ReplicaSchema schema) {
        List<SchemaFinding> all = new ArrayList<>();
        for (String name : schema.undeclaredData()) {
            String label = "The " + StoredRelations.label(name);
            if (schema.dropped().contains(name)) {
                all.add(new SchemaFinding(Kind.PENDING, label + " was dropped, and its data is being deleted."));
            } else if (schema.dropping().contains(name)) {
                all.add(new SchemaFinding(
                        Kind.PENDING,
                        label + " is dropped once all members are running and ask for that."
                                + " A shard waits for all nodes and shards of its service."
                                + " The undelivered requests of a dropped kind delay that."));
            } else {
                all.add(new SchemaFinding(
                        Kind.UNDECLARED_DATA, SchemaCheck.undeclared(name) + " Until then, its data is kept."));
            }
        }
        schema.unacceptedLosses()
                .forEach(loss -> all.add(new SchemaFinding(
                        Kind.DROPS_FIELDS,
                        "Stored values of " + loss.stored().name() + " may have fields that this release would drop,"
                                + " so it cannot change them. Stop the rollout, and"
                                + " deploy a release that has the fields. To accept the loss, set "
                                + TypeHistory.OVERRIDE + " = [\"" + loss.id() + "\"] on all nodes.")));
        PendingUpgrade upgrade = schema.upgrade();
        if (upgrade != null && !upgrade.failure().isEmpty()) {
            all.add(new SchemaFinding(Kind.UPGRADE_FAILED, upgrade.failure()));
        }
        IndexStates indices = schema.indices();
        indices.problems()
                .forEach((id, why) -> all.add(new SchemaFinding(
                        indices.building().contains(id) ? Kind.INDEX_BLOCKED : Kind.INDEX_INVALID, why)));
        schema.stale(Stale.MISMATCHED)
                .forEach(id ->
                        all.add(new SchemaFinding(Kind.INDEX_INVALID, IndexSpec.mismatch(id, schema.isStored()))));
        schema.unbuilt()
                .forEach(id -> all.add(new SchemaFinding(
                        Kind.PENDING, "The index " + id + " is not built. That begins once all members declare it.")));
        return all;
    }
}
