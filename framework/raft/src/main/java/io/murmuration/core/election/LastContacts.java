package io.murmuration.core.election;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.util.TreeMap;

/** Records when each member's Election last sent any message. Used only for status text. Not thread-safe. */
final class LastContacts {
    private final TreeMap<Peer, Long> heard = new TreeMap<>();

    /** Updates the members. A new member counts as heard now. */
    void updateMembers(Members members, long now) {
        heard.keySet().removeIf(peer -> members.everyone().noneMatch(peer::equals));
        members.everyone().forEach(peer -> heard.putIfAbsent(peer, now));
    }

    void heard(Peer peer, long now) {
        heard.computeIfPresent(peer, (known, before) -> now);
    }

    /** Nanoseconds since a member was heard. */
    long silence(Peer peer, long now) {
        Long at = heard.get(peer);
        return at == null ? 0 : now - at;
    }
}
