package io.murmuration.compatibility.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Replay;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The log that a replica of a stopped node recovers at its start. */
record StoredLog(Recovered recovered) {
    static final Comparator<StoredLog> UP_TO_DATE = Comparator.comparing(
            StoredLog::last, Comparator.comparingLong(EntryId::term).thenComparingLong(EntryId::index));

    static StoredLog of(Path node, String group) {
        Replay replay = new Replay();
        Journals.recordsOf(node).stream()
                .filter(stored -> List.of(stored.stream().split("\\|", -1)).contains(group))
                .forEach(stored -> replay.add(stored.record()));
        return new StoredLog(replay.result());
    }

    EntryId last() {
        return recovered.entries().isEmpty()
                ? recovered.base()
                : recovered.entries().getLast().id();
    }

    /** The latest configuration, whether it is committed or not. */
    Members members() {
        Members members = recovered.baseMembers();
        for (Entry entry : recovered.entries()) {
            if (entry.payload() instanceof Payload.MembersSet(Members set)) {
                members = set;
            }
        }
        return members;
    }

    /** The entry of a caller's command that contains a text. */
    Optional<EntryId> entryWith(String text) {
        return recovered.entries().stream()
                .filter(entry -> entry.payload().unevaluated() instanceof Payload.Proposed proposed
                        && new String(proposed.command().bytes(), ISO_8859_1).contains(text))
                .map(Entry::id)
                .findFirst();
    }
}
