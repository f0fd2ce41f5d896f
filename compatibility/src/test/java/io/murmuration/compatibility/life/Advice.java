package io.murmuration.compatibility.life;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The remedies that a running service prints, and how to follow each. */
enum Advice {
    REBUILD_INDEX("\"murmuration (rebuild-index orders\\.mail[^\"]+)\""),
    RETRY_TIMERS("\"murmuration (timers retry[^\"]+)\""),
    CORRECT_ROW("orders\\.mail.* Correct the row.*\\b(o\\d{4})\\b"),
    REBUILD_REPORT("\"murmuration (projections rebuild report[^\"]+)\""),
    /** No life loses an event, so the advice must not have {@code --accept-gap}. */
    RESUME_HISTORY("\"murmuration (projections resume history\\d+ --confirm \\w+(?: --shard \\d+)?)\""),
    RENAME_PROJECTIONS("number of shards has changed.* Start it under a new name, and forget this one");

    final Pattern printed;

    Advice(String printed) {
        this.printed = Pattern.compile(printed);
    }

    void follow(Life life, MatchResult advice) {
        Release deployed = life.release;
        switch (this) {
            case REBUILD_INDEX, RETRY_TIMERS, RESUME_HISTORY ->
                life.cluster.admin(advice.group(1)).succeeds();
            case CORRECT_ROW -> life.callers.cancel(life.model.orders.get(advice.group(1)));
            case REBUILD_REPORT -> {
                String[] parts = advice.group(1).split(" --shard ", -1);
                life.targets.allowReset(deployed.report(), parts.length == 1 ? 0 : Integer.parseInt(parts[1]));
                life.cluster.admin(advice.group(1)).succeeds();
            }
            case RENAME_PROJECTIONS -> {
                life.release = life.release.with(next -> next.projections = life.nextNumber());
                life.cluster.nodes.forEach(node -> node.replaceProjections(life.release));
                life.cluster.admin("projections forget " + deployed.report()).succeeds();
                life.cluster.admin("projections forget " + deployed.history()).succeeds();
            }
        }
    }
}
