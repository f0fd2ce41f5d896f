package io.murmuration.core.apply.entities;

import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.text.Printable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** What one {@link EntityScan} has found so far. It counts all entities, but keeps few keys. Not thread-safe. */
public final class UnreadableKeys {
    /** Bounds the keys of a replica, and so its message to the other members, to 24 KiB of UTF-8. */
    private static final int CHARS_MAX = 8_192;

    private static final int NAMED_MAX = 5;

    private final Set<String> keys = new LinkedHashSet<>();
    private final Set<String> unconfirmed;
    private final List<String> named = new ArrayList<>(0);
    private int chars;
    private long count;
    private String error = "";
    private String aborted = "";
    private boolean ended;

    /** {@code suspects} were unreadable in an earlier state. They count as such until the scan ends without them. */
    public UnreadableKeys(List<String> suspects) {
        suspects.forEach(this::keep);
        unconfirmed = new HashSet<>(keys);
    }

    public void add(EntityScan.Slice slice) {
        error = count == 0 ? slice.error() : error;
        for (String key : slice.unreadable()) {
            if (count++ < NAMED_MAX) {
                named.add(Printable.quoted(key));
            }
            unconfirmed.remove(key);
            keep(key);
        }
        TableFailed failure = slice.failure();
        if (failure != null && failure.kind() != TableFailed.Kind.CLOSED) {
            // The table itself describes its corruption.
            aborted = "This node could not check all of its entities."
                    + (failure.kind() == TableFailed.Kind.CORRUPT
                            ? ""
                            : " " + failure.getMessage() + " Then restart the node, which repeats the check.");

        } else if (slice.ended() && failure == null) {
            ended = true;
            unconfirmed.forEach(this::forget);
        }
    }

    /** Whether no entity is known or suspected to be unreadable. */
    public boolean isEmpty() {
        return count == 0 && keys.isEmpty();
    }

    /** How many unreadable entities the scan has met. */
    public long count() {
        return count;
    }

    /** Whether any of these keys would be added. */
    public boolean isAnyNew(List<String> more) {
        return more.stream().anyMatch(key -> fits(key) && !keys.contains(key));
    }

    /** A result has stored a value that cannot be read. Only the next scan counts it. */
    public void suspect(String key) {
        unconfirmed.remove(key);
        keep(key);
    }

    /** A result has replaced or deleted a value. Returns whether that may have been among the unreadable ones. */
    public boolean forget(String key) {
        boolean known = keys.remove(key);
        chars -= known ? key.length() + 1 : 0;
        return known || count > keys.size();
    }

    private boolean fits(String key) {
        return chars + key.length() < CHARS_MAX;
    }

    private void keep(String key) {
        if (fits(key) && keys.add(key)) {
            chars += key.length() + 1;
        }
    }

    /** The keys that fit the bound, the suspects first. */
    public List<String> keys() {
        return List.copyOf(keys);
    }

    /** The problem and its remedy, or empty if the scan has neither found anything nor failed. */
    public String sentence() {
        return (undecodable() + " " + aborted).strip();
    }

    private String undecodable() {
        return count == 0
                ? ""
                : String.format(
                        Locale.ROOT,
                        "This release cannot read stored entities (count %,d%s, first %s). Their commands"
                                + " and queries fail unless another member can serve them. Deploy the release that"
                                + " wrote them on this node, or another that reads them, before you restart other"
                                + " nodes. The first error: %s%s",
                        count,
                        ended ? "" : " so far",
                        String.join(", ", named),
                        error,
                        error.endsWith(".") ? "" : ".");
    }
}
