package io.murmuration.core.log;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload.MembersSet;
import io.murmuration.core.model.Peer;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the configurations in the log (§6): "a server always uses the latest configuration in its log, regardless of
 * whether the entry is committed". A configuration takes effect when it is appended, and a truncation reverts it. Not
 * thread-safe.
 */
final class ConfigurationHistory {
    /** A configuration and the index from which it applies. */
    record Since(Members members, long index) {}

    /** In index order. The first is the base's configuration, so the list is never empty. */
    private final ArrayList<Since> history = new ArrayList<>();

    ConfigurationHistory(Members baseMembers, long baseIndex) {
        history.add(new Since(baseMembers, baseIndex));
    }

    Since latest() {
        return history.get(history.size() - 1);
    }

    Members inForce() {
        return latest().members();
    }

    /** Whether any remembered configuration contains this peer. */
    boolean named(Peer peer) {
        return history.stream().anyMatch(since -> since.members().contains(peer));
    }

    /** Records the configurations among appended entries. */
    void appended(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.payload() instanceof MembersSet set) {
                history.add(new Since(set.members(), entry.index()));
            }
        }
    }

    /** The configuration at an index, which must be at least the base. */
    Members at(long index) {
        int last = history.size() - 1;
        while (last > 0 && history.get(last).index() > index) {
            last--;
        }
        return history.get(last).members();
    }

    /** The index of the entry that activates a feature level, or 0 unless there is one after the base. */
    long activationOf(int level) {
        for (int at = 0; at < history.size(); at++) {
            if (history.get(at).members().featureLevel() >= level) {
                return at == 0 ? 0 : history.get(at).index();
            }
        }
        return 0;
    }

    /** Moves the base up to this index. */
    void dropTo(long index) {
        Members members = at(index);
        history.removeIf(since -> since.index() <= index);
        history.add(0, new Since(members, index));
    }

    /** Sets the base to an installed snapshot, and keeps the configurations of later entries. */
    void restart(Members members, long index) {
        history.removeIf(since -> since.index() <= index);
        history.add(0, new Since(members, index));
    }

    /** Reverts the configurations from this index on. */
    void truncated(long from) {
        while (history.size() > 1 && latest().index() >= from) {
            history.remove(history.size() - 1);
        }
    }
}
