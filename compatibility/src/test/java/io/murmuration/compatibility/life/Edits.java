package io.murmuration.compatibility.life;

import io.murmuration.compatibility.life.Release.MailIndex;
import io.murmuration.compatibility.life.Release.Name;
import java.util.List;
import java.util.function.BiConsumer;

/** The changes that the guide allows, made as it describes. No node may refuse one. */
final class Edits {
    static final List<Variant> RENAMES = List.of(
            edit(
                    "rename-table",
                    (life, next) -> next.orders = new Name("sales" + life.nextNumber(), next.orders.stored())),
            edit(
                    "rename-kind",
                    (life, next) -> next.products = new Name("goods" + life.nextNumber(), next.products.stored())),
            edit("rename-package", (life, next) -> next.moves++),
            edit("rename-class-and-parts", (life, next) -> next.renames++));

    static final List<Variant> ADDITIONS = List.of(
            edit("add-table", Edits::addTable),
            edit("add-kind", Edits::addKind),
            edit("add-field", (life, next) -> next.tags++),
            edit("add-constant", (life, next) -> next.currencies++));

    static final List<Variant> MIGRATIONS = List.of(
            edit("migrate", (life, next) -> next.migrateTo(next.form + 1)),
            new Variant("migrate-in-two-steps", life -> {
                life.rollout.deploy(next -> next.readsUpTo = next.form + 1);
                life.rollout.deploy(next -> next.migrateTo(next.form + 1));
            }),
            edit("retype-number", (life, next) -> next.wide = !next.wide),
            edit("restructure", (life, next) -> next.structures.add(++next.version)));

    static final List<Variant> BEHAVIOR = List.of(
            edit("change-fold", (life, next) -> next.version++),
            edit("change-fold-without-version", (life, next) -> next.surcharge++),
            edit("change-fold-and-add-table", (life, next) -> {
                next.surcharge++;
                addTable(life, next);
            }),
            edit("tidy-fold", (life, next) -> next.roundabout = !next.roundabout),
            edit("repair-state", (life, next) -> next.repairs.add(++next.version)),
            edit("change-query", (life, next) -> next.newestFirst = !next.newestFirst));

    static final List<Variant> INDICES = List.of(
            edit("add-index", (life, next) -> addIndex(life, next, 0)),
            edit("add-index-in-version", (life, next) -> addIndex(life, next, ++next.version)),
            edit("remove-index", (life, next) -> {
                String name = next.liveIndices().get(0).name();
                next.indices.removeIf(index -> index.name().equals(name));
                keepAnIndex(life, next);
            }),
            edit("remove-index-in-version", (life, next) -> {
                retireIndex(next);
                keepAnIndex(life, next);
            }),
            edit(
                    "replace-index-in-version",
                    (life, next) ->
                            next.indices.add(new MailIndex(retireIndex(next), life.nextNumber(), next.version, 0))));

    static final List<Variant> DROPS = List.of(
            edit("drop-table", (life, next) -> next.droppedTables.add(removeTable(life, next))),
            edit("drop-kind", (life, next) -> next.droppedKinds.add(removeKind(life, next))));

    private Edits() {}

    private static Variant edit(String name, BiConsumer<Life, Release> edit) {
        return new Variant(name, life -> life.rollout.deploy(next -> edit.accept(life, next)));
    }

    static void addTable(Life life, Release next) {
        int number = life.nextNumber();
        next.notes.put(number, Name.of("notes" + number));
    }

    static void addKind(Life life, Release next) {
        int number = life.nextNumber();
        next.vouchers.put(number, Name.of("vouchers" + number));
    }

    static void addIndex(Life life, Release next, int addedIn) {
        next.indices.add(new MailIndex("mail" + life.nextNumber(), 0, addedIn, 0));
    }

    /** Removes the oldest table of notes, and returns its name. The last one is replaced, for later steps. */
    static String removeTable(Life life, Release next) {
        if (next.notes.size() == 1) {
            addTable(life, next);
        }
        return next.notes.remove(next.notes.firstKey()).stored();
    }

    /** The same for a kind of vouchers, whose classes go with it. */
    static String removeKind(Life life, Release next) {
        if (next.vouchers.size() == 1) {
            addKind(life, next);
        }
        return next.vouchers.remove(next.vouchers.firstKey()).stored();
    }

    private static String retireIndex(Release next) {
        MailIndex old = next.liveIndices().get(0);
        next.indices.set(
                next.indices.indexOf(old), new MailIndex(old.name(), old.function(), old.addedIn(), ++next.version));
        return old.name();
    }

    private static void keepAnIndex(Life life, Release next) {
        if (next.liveIndices().isEmpty()) {
            addIndex(life, next, 0);
        }
    }
}
