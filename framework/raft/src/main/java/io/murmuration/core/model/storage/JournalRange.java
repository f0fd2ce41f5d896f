package io.murmuration.core.model.storage;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.StoreRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * The journal records that hold some entries of the log.
 *
 * @param first the index of the first entry
 * @param last the index of the last entry
 * @param bytesMax limits the result, which still has at least one entry
 */
public record JournalRange(long fromSequence, long toSequence, long first, long last, long bytesMax) {
    /** Extracts the entries from the records, in which later entries replace earlier ones. Stops at a gap. */
    public List<Entry> entries(List<StoreRecord> records) {
        List<Entry> live = new ArrayList<>();
        for (StoreRecord record : records) {
            if (record instanceof StoreRecord.EntriesAppended appended) {
                long kept = Math.max(0, appended.first().index() - first);
                live.subList((int) Math.min(kept, live.size()), live.size()).clear();
                for (Entry entry : appended.entries()) {
                    if (entry.index() == first + live.size() && entry.index() <= last) {
                        live.add(entry);
                    }
                }
            }
        }
        return Entry.prefix(live, bytesMax);
    }
}
