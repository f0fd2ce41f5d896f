package io.murmuration.core.apply.feed;

import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import io.murmuration.machine.internal.Partitions;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Remembers which partitions the events belonged to that one replica has dropped since it loaded its table. A consumer
 * that sees none of them has missed nothing. It is neither stored nor replicated. Not thread-safe.
 */
public final class DroppedPartitions {
    /** Bounds the heap, and keeps an answer within a page. */
    private static final int BYTES_MAX = 3 * FeedRows.PAGE_BYTES_MAX / 4;

    private final Partitions rule;

    /** The offset after each partition's last dropped event, oldest first. */
    private final Map<String, FeedOffset> last = new LinkedHashMap<>();

    private FeedOffset knownFrom;
    private long bytes;

    DroppedPartitions(Partitions rule, FeedOffset first) {
        this.rule = rule;
        this.knownFrom = first;
    }

    void add(String key, FeedOffset after) {
        if (!rule.isDeclared()) {
            return;
        }
        String partition = rule.ofKey(key);
        bytes += last.remove(partition) == null ? sizeOf(partition) : 0;
        last.put(partition, after);
        for (Iterator<Map.Entry<String, FeedOffset>> all = last.entrySet().iterator();
                bytes > BYTES_MAX;
                all.remove()) {
            Map.Entry<String, FeedOffset> oldest = all.next();
            bytes -= sizeOf(oldest.getKey());
            knownFrom = oldest.getValue();
        }
    }

    private static long sizeOf(String partition) {
        return 32L + partition.chars().map(each -> each < 128 ? 1 : 3).sum();
    }

    /** The rows of the answer to a trimmed offset: one that names the partitions, or none if they are not known. */
    List<byte[]> after(FeedOffset offset, FeedHistory history) {
        boolean known = offset.count() > knownFrom.count() ? history.canJudge(offset) : offset.equals(knownFrom);
        if (!known || !rule.isDeclared()) {
            return List.of();
        }
        RowOutput out = new RowOutput().number(rule.separator());
        last.forEach((partition, dropped) -> {
            if (dropped.count() > offset.count()) {
                out.text(partition);
            }
        });
        return List.of(out.finish());
    }

    /** Whether an answer proves that the events before its offset were dropped without any that a consumer sees. */
    public static boolean spare(FeedQuery.Events answer, Partitions rule, Predicate<String> sees) {
        if (answer.presence() != FeedQuery.Presence.TRIMMED || answer.rows().isEmpty()) {
            return false;
        }
        RowInput in = new RowInput(answer.rows().get(0));
        boolean spared = in.number() == rule.separator();
        while (spared && !in.isAtEnd()) {
            spared = !sees.test(in.text());
        }
        return spared;
    }
}
