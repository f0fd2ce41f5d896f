package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.NotAppliedException;
import io.murmuration.compatibility.life.Release.MailIndex;
import io.murmuration.compatibility.life.Release.Name;
import java.util.List;
import java.util.function.Consumer;

/** Common mistakes in a release, each with the cause and the remedy that its refusal must print. */
final class Mistakes {
    static final List<Variant> DECLARATIONS = List.of(
            new Variant("rename-table-without-alias", Mistakes::renameTable),
            new Variant("rename-idle-table-without-alias", Mistakes::renameIdleTable),
            new Variant("rename-kind-without-alias", Mistakes::renameKind),
            new Variant("forget-table", Mistakes::forgetTable),
            new Variant("forget-kind", Mistakes::forgetKind),
            new Variant(
                    "swap-kinds",
                    life -> attempt(
                            life,
                            next -> next.productsFirst = true,
                            Refusal.returningTo(life.release, "first kind|products"))));

    static final List<Variant> INDICES = List.of(
            new Variant("change-index-function", Mistakes::changeIndexFunction),
            new Variant("index-an-oversized-value", Mistakes::indexOversizedValue));

    static final List<Variant> CODE = List.of(
            new Variant("rename-package-without-alias", Mistakes::renamePackage),
            new Variant("forget-migration", Mistakes::forgetMigration),
            new Variant("throw-in-fold", Mistakes::throwInFold),
            new Variant("randomize-fold", Mistakes::randomizeFold));

    private static final String FORMERLY = "formerly\\(\"(\\w+)\"\\)";

    private Mistakes() {}

    private static void attempt(Life life, Consumer<Release> mistake, Refusal refusal) {
        Release mistaken = life.release.with(mistake);
        life.rollout.attempt(mistaken, refusal);
        life.checks.data(life.anyNode());
        assertThat(life.release).as("the release that all nodes have accepted").isNotSameAs(mistaken);
    }

    private static void renameTable(Life life) {
        attempt(
                life,
                next -> next.orders = Name.of("sales" + life.nextNumber()),
                Refusal.correctedBy(
                        "table orders",
                        FORMERLY,
                        (next, advice) -> next.orders = next.orders.formerly(advice.group(1))));
    }

    /** No timer or answer writes to this table, so after a snapshot only the stored schema can reveal the mistake. */
    private static void renameIdleTable(Life life) {
        int table = life.release.notes.firstKey();
        attempt(
                life,
                next -> next.notes.put(table, Name.of("memos" + life.nextNumber())),
                Refusal.correctedBy(
                        "table notes",
                        FORMERLY,
                        (next, advice) ->
                                next.notes.put(table, next.notes.get(table).formerly(advice.group(1)))));
    }

    private static void renameKind(Life life) {
        attempt(
                life,
                next -> next.products = Name.of("goods" + life.nextNumber()),
                Refusal.correctedBy(
                        "kind products",
                        "kind\\([^,]+, \"(\\w+)\"",
                        (next, advice) -> next.products = next.products.formerly(advice.group(1))));
    }

    private static void forgetTable(Life life) {
        attempt(
                life,
                next -> Edits.removeTable(life, next),
                Refusal.correctedBy(
                        "table notes",
                        "droppingTable\\(\"(\\w+)\"\\)",
                        (next, advice) -> next.droppedTables.add(advice.group(1))));
    }

    private static void forgetKind(Life life) {
        attempt(
                life,
                next -> Edits.removeKind(life, next),
                Refusal.correctedBy(
                        "kind vouchers",
                        "droppingKind\\(\"(\\w+)\"\\)",
                        (next, advice) -> next.droppedKinds.add(advice.group(1))));
    }

    private static void changeIndexFunction(Life life) {
        MailIndex old = life.pick(life.release.liveIndices());
        life.operator.expect(Advice.REBUILD_INDEX);
        life.rollout.deploy(next -> next.indices.set(
                next.indices.indexOf(old), new MailIndex(old.name(), life.nextNumber(), old.addedIn(), 0)));
    }

    /** Adds two indices. The row that blocks the first must not hold up the second. */
    private static void indexOversizedValue(Life life) {
        String blocked = "mail" + life.nextNumber();
        life.callers.place(life.callers.sale(blocked));
        life.rollout.deploy(next -> {
            next.indices.add(new MailIndex(blocked, 0, 0, 0));
            Edits.addIndex(life, next, 0);
        });
        Node node = life.anyNode();
        eventually(() -> assertThat(life.checks.indices(node)).containsOnlyKeys(blocked));
        life.operator.expect(Advice.CORRECT_ROW);
    }

    private static void renamePackage(Life life) {
        attempt(
                life,
                next -> {
                    next.moves++;
                    next.packageAlias = false;
                },
                Refusal.correctedBy(
                        "com\\.example\\.life0",
                        "murmuration-cbor\\.aliases",
                        (next, advice) -> next.packageAlias = true));
    }

    /** After a rollback to the first of two steps, the release has a migration that converts in the wrong direction. */
    private static void forgetMigration(Life life) {
        boolean halfway = life.release.readsUpTo > life.release.form;
        String remedy = "add a JacksonMigration" + (halfway ? "|deploy a corrected migration" : "");
        attempt(
                life,
                next -> next.form++,
                Refusal.correctedBy("amount\\d", remedy, (next, advice) -> next.migrateTo(next.form)));
    }

    /** The caller's idempotency key stays free, and the timer and the answer wait for the fix. */
    private static void throwInFold(Life life) {
        Application.Sale failing = life.callers.sale("m0");
        Application.Sale stuck = life.callers.sale("m1");
        life.rollout.deploy(next -> {
            next.failingOrder = failing.id();
            next.stuckOrder = stuck.id();
        });
        assertThatThrownBy(() -> life.callers.place(failing))
                .isInstanceOf(NotAppliedException.FoldThrew.class)
                .hasMessageContaining("a planted bug");
        life.callers.place(stuck);
        eventually(() -> assertThat(life.cluster.findings())
                .anyMatch(finding ->
                        Advice.RETRY_TIMERS.printed.matcher(finding.message()).find()));
        life.operator.expect(Advice.RETRY_TIMERS);
        life.rollout.deploy(next -> {
            next.failingOrder = "";
            next.stuckOrder = "";
        });
        life.callers.place(failing);
    }

    /** No replica could compute these results again. */
    private static void randomizeFold(Life life) {
        life.rollout.deploy(next -> next.jitter = 1000);
        life.callers.write();
        life.rollout.deploy(next -> next.jitter = 0);
    }
}
