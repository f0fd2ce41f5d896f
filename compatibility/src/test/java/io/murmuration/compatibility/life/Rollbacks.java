package io.murmuration.compatibility.life;

import java.util.ArrayList;
import java.util.List;

/** Returns to an earlier release. That may be refused only for something that the later one has stored. */
final class Rollbacks {
    static final List<Variant> ALL = List.of(
            new Variant("roll-back", Rollbacks::toPrevious), new Variant("abandon-rollout-and-roll-back", life -> {
                life.rollout.abandon(next -> {
                    Edits.addTable(life, next);
                    Edits.addIndex(life, next, 0);
                    next.version += next.replicas > 1 ? 1 : 0; // A single node would activate it.
                });
                toPrevious(life);
            }));

    private Rollbacks() {}

    private static void toPrevious(Life life) {
        Release from = life.release;
        Release to = life.previous.with(old -> {
            old.shards = from.shards;
            old.projections = from.projections;
        });
        life.operator.expectRebuildBetween(from, to);
        life.rollout.attempt(to, Refusal.returningTo(from, String.join("|", causes(from, to))));
    }

    private static List<String> causes(Release from, Release to) {
        List<String> causes = new ArrayList<>(List.of("(?!)")); // matches nothing
        if (from.version > to.version) {
            causes.add("machine version " + from.version);
        }
        if (!from.notes.keySet().equals(to.notes.keySet())) {
            causes.add("table notes");
        }
        if (!from.vouchers.equals(to.vouchers)) {
            causes.add("kind vouchers|Voucher");
        }
        if (!from.structures.equals(to.structures)) {
            causes.add("Account" + from.version);
        }
        if (from.form > to.readsUpTo) {
            causes.add("version " + from.form + " of \\S*Price");
        }
        if (from.tags > to.tags) {
            causes.add("tag" + from.tags);
        }
        if (from.currencies > to.currencies) {
            causes.add("FOREIGN" + from.currencies);
        }
        return causes;
    }
}
