package io.murmuration.compatibility.life;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The remedies that a running service prints, and how to follow each. */
enum Advice {
    REBUILD_INDEX("\"murmuration (rebuild-index orders\\.mail[^\"]+)\""),
    RETRY_TIMERS("\"murmuration (timers retry[^\"]+)\""),
    CORRECT_ROW("orders\\.mail.* Correct the row.*\\b(o\\d{4})\\b"),
    REBUILD_PROJECTION("The command '(projections rebuild)' does that"),
    RENAME_PROJECTION("number of shards has changed.* Start it under a new name, and forget this one");

    final Pattern printed;

    Advice(String printed) {
        this.printed = Pattern.compile(printed);
    }

    void follow(Life life, MatchResult advice) {
        String projection = life.release.projection;
        switch (this) {
            case REBUILD_INDEX, RETRY_TIMERS ->
                life.cluster.admin(advice.group(1)).succeeds();
            case CORRECT_ROW -> life.callers.cancel(life.model.orders.get(advice.group(1)));
            case REBUILD_PROJECTION ->
                life.cluster
                        .admin(advice.group(1) + " " + projection + " --confirm " + Application.NAME)
                        .succeeds();
            case RENAME_PROJECTION -> {
                life.release = life.release.with(next -> next.projection = "report" + life.nextNumber());
                life.cluster.nodes.forEach(node -> node.replaceProjection(life.release));
                life.cluster.admin("projections forget " + projection).succeeds();
            }
        }
    }
}
