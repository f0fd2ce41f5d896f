package io.murmuration.tool.data;

import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.data.release.TypeChanges;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.SchemaCheck;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TypeHistory;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the application's release against the description of a backup or an export, and tells which of its data the
 * release drops. Not thread-safe.
 */
final class SourceSchema {

    private final Application application;
    private final StoredSchema declared;
    private final Map<String, String> misread = new HashMap<>();

    /** The relations that the source has dropped, and may not have erased yet. */
    private final Set<String> dropped = new HashSet<>();

    private final Set<String> dropping;
    private final Set<String> announced = new HashSet<>();
    private TypeHistory history;
    private boolean described;
    private boolean imported;
    private boolean hasFacts;

    /** The application must have entities. */
    SourceSchema(Application application) {
        this.application = application;
        this.declared = application.schema(application.machine.options().version());
        this.history = declared.history();
        this.dropping = new HashSet<>(application.kinds().dropping());
    }

    /** Takes the description of a shard or an export, with the cells that are known so far. */
    void add(StoredSchema stored, Cells outline) {
        SchemaCheck check = new SchemaCheck(stored, declared, application.kinds());
        TypeChanges types = new TypeChanges(stored, application.codec);
        List<String> refusals = new ArrayList<>(types.missingMigrations());
        refusals.addAll(types.droppedFields());
        refusals.addAll(check.refusals(outline, false));
        if (!refusals.isEmpty()) {
            throw CommandException.unusable(String.join(" ", refusals));
        }
        misread.putAll(check.differences());
        dropped.addAll(stored.dropped());
        stored.relations().keySet().stream().filter(check::drops).forEach(dropping::add);
        history = history.withLossesOf(types.historyAfterLosses());
        described = true;
        imported |= stored.imported();
        hasFacts |= stored.history().adopted().containsKey(DeclaredSchema.FACTS);
    }

    /** Describes the items, whose values this release has decoded; null if the source has no description. */
    @Nullable
    StoredSchema carried() {
        // Data without facts gains none on its way, because only the nodes know which release has written it.
        StoredSchema own = DeclaredSchema.of(
                application.machine,
                application.codec,
                application.machine.options().version(),
                hasFacts);
        StoredSchema schema =
                own.with(own.relations(), dropped).with(own.history().withLossesOf(history));
        return !described ? null : imported ? schema.asImported() : schema;
    }

    /** Returns the stored name of a relation that has data, unless the release would miss or misread that. */
    String require(String relation) {
        String stored = application.kinds().storedName(relation);
        if (misread.containsKey(relation) || !application.kinds().declares(stored)) {
            throw CommandException.unusable(misread.getOrDefault(relation, SchemaCheck.undeclared(relation)));
        }
        return stored;
    }

    boolean wasDropped(String relation) {
        return dropped.contains(relation);
    }

    /** Whether the release drops a relation that has data. The sink learns of that once. */
    boolean drops(String relation, Item.Sink sink) throws IOException {
        if (dropping.contains(relation) && announced.add(relation)) {
            sink.accept(0, new Item.Dropped(relation), 0);
        }
        return drops(relation);
    }

    boolean drops(String relation) {
        return dropping.contains(relation);
    }
}
