package io.murmuration.core.log;

import io.murmuration.core.model.Notice;
import io.murmuration.core.model.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds members whose timing settings differ from the leader's. A lease is safe only if every voter waits as long as
 * the leader assumes, so leases are suspended while any member differs. Not thread-safe.
 */
final class SettingsCheck {

    private final LogState state;
    private final long term;
    private final Map<Peer, Notice> differing = new TreeMap<>();
    private boolean suspended;

    SettingsCheck(LogState state, long term) {
        this.state = state;
        this.term = term;
    }

    /** A member has announced its settings. */
    void announced(Peer peer, Map<String, String> theirs) {
        List<String> differences = new ArrayList<>();
        new TreeMap<>(state.settings().capabilities().sharedSettings()).forEach((key, own) -> {
            if (!theirs.getOrDefault(key, own).equals(own)) {
                differences.add(key + " is " + theirs.get(key) + " on " + peer.node() + " and " + own + " on "
                        + state.self().node());
            }
        });
        if (differences.isEmpty()) {
            differing.remove(peer);
        } else {
            Notice notice = new Notice(
                    peer.node(),
                    String.join("; ", differences) + ". Use the same settings on all members. Until then this"
                            + " leader confirms each read with a quorum and uses no lease.");
            if (!notice.equals(differing.put(peer, notice))) {
                state.emit(new Effect.Warn(notice.sentence()));
            }
        }
        differing.keySet().removeIf(known -> !state.members().contains(known));
        if (suspended == differing.isEmpty()) {
            suspended = !suspended;
            state.emit(new Effect.SuspendLease(term, suspended));
        }
    }

    List<Notice> notices() {
        return differing.entrySet().stream()
                .filter(each -> state.members().contains(each.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }
}
