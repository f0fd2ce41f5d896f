package io.murmuration.testkit.sim.older;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One member's log while it is generated. Immutable.
 *
 * @param epochs those of the leaders that the member has followed
 */
record OlderLog(Members founded, long startMillis, List<Entry> entries, List<Epoch> epochs) {
    /** Begins the next term, as its leader does. */
    OlderLog ledBy(Peer leader) {
        Epoch epoch = Epoch.begin(leader, epochs.size() + 1L, last(), entries.size(), startMillis);
        return new OlderLog(
                        founded,
                        startMillis,
                        entries,
                        Stream.concat(epochs.stream(), Stream.of(epoch)).toList())
                .with(new Payload.NoOp());
    }

    OlderLog with(Payload payload) {
        List<Entry> longer = new ArrayList<>(entries);
        long index = entries.size() + 1L;
        longer.add(new Entry(new EntryId(index, epochs.size()), startMillis + index, payload));
        return new OlderLog(founded, startMillis, List.copyOf(longer), epochs);
    }

    OlderLog with(Members members) {
        return with(new Payload.MembersSet(members));
    }

    /** The log of a follower that has received only so many entries, at least one. */
    OlderLog upTo(int index) {
        int term = (int) entries.get(index - 1).term();
        return new OlderLog(founded, startMillis, entries.subList(0, index), epochs.subList(0, term));
    }

    int size() {
        return entries.size();
    }

    EntryId last() {
        return entries.isEmpty() ? EntryId.NONE : entries.getLast().id();
    }

    Members members() {
        for (Entry entry : entries.reversed()) {
            if (entry.payload() instanceof Payload.MembersSet(Members members)) {
                return members;
            }
        }
        return founded;
    }
}
