package io.murmuration.core.client;

import io.murmuration.core.model.MachineRpc.PurgeReport;
import io.murmuration.core.model.MachineRpc.PurgeWanted;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.admin.Holders;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows the members of a group through one phase of a purge. Its caller logs one entry after another, because each
 * snapshot of an idle group needs a new index. Not thread-safe.
 */
public final class PurgeCollector {
    private static final int SILENT_ROUNDS = 10;

    private record Heard(Peer from, PurgeReport report, long round) {
        boolean isDone() {
            return report.activity().isEmpty();
        }
    }

    private final UUID id;
    private final boolean journal;
    private final Map<Peer, Heard> heard = new TreeMap<>();
    private final Map<String, String> refusals = new TreeMap<>();

    /** The configuration at the highest applied index that was reported. */
    private List<Peer> members = List.of();

    private long membersAt;
    private long index;
    private long round;

    /** Who was done before the entry in flight was sent. */
    private Set<Peer> doneBeforeEntry = Set.of();

    /** The same for a committed entry. A member that joins after it gets its data only from those before it. */
    private Set<Peer> confirmed = Set.of();

    private long confirmedAt = Long.MAX_VALUE;

    public PurgeCollector(UUID id, boolean journal) {
        this.id = id;
        this.journal = journal;
    }

    public void sendsEntry() {
        doneBeforeEntry =
                heard.values().stream().filter(Heard::isDone).map(Heard::from).collect(Collectors.toSet());
    }

    public void committed(long entry) {
        index = index == 0 ? entry : index;
        if (!confirmed.equals(doneBeforeEntry)) {
            confirmed = doneBeforeEntry;
            confirmedAt = entry;
        }
    }

    public boolean hasBegun() {
        return index > 0;
    }

    /** Repeats the request to the members, and to the nodes that the caller takes for members. */
    public void ask(Collection<String> contacts, BiConsumer<String, PurgeWanted> send) {
        round++;
        long floor = members.stream()
                .map(heard::get)
                .mapToLong(each -> each == null ? 0 : each.report().applied())
                .min()
                .orElse(0);
        Stream.concat(contacts.stream(), members.stream().map(Peer::node))
                .distinct()
                .forEach(node -> send.accept(node, new PurgeWanted(id, journal, index, floor)));
    }

    /** Handles a report, which may be late or repeated. A member that was done stays so, even if it restarts. */
    public void received(Peer from, PurgeReport report) {
        if (!report.purge().equals(id) || report.journal() != journal) {
            return;
        }
        if (report.members().isEmpty()) {
            refusals.put(from.node(), report.activity());
            return;
        }
        refusals.remove(from.node());
        Heard before = heard.get(from);
        heard.put(
                from,
                new Heard(
                        from,
                        before == null || !before.isDone()
                                ? report
                                : new PurgeReport(
                                        id,
                                        journal,
                                        "",
                                        false,
                                        report.applied(),
                                        report.members(),
                                        before.report().holders()),
                        round));
        if (report.applied() > membersAt) {
            membersAt = report.applied();
            members = report.members();
        }
    }

    public boolean isComplete() {
        return membersAt >= confirmedAt && confirmed.containsAll(members);
    }

    public boolean hasFailed() {
        return reports().anyMatch(PurgeReport::failed);
    }

    private Stream<PurgeReport> reports() {
        return heard.values().stream()
                .filter(each -> members.contains(each.from()))
                .map(Heard::report);
    }

    public List<Peer> members() {
        return members;
    }

    public Holders holders() {
        return reports().map(PurgeReport::holders).reduce(Holders.NONE, (one, other) -> one.with(other, Math::max));
    }

    /** Says what each unfinished member is doing. Those that are absent hold up the others, so only they are named. */
    public String progress() {
        List<String> absent = new ArrayList<>();
        List<String> busy = new ArrayList<>();
        for (Peer member : members) {
            Heard last = heard.get(member);
            if (refusals.containsKey(member.node()) || round - (last == null ? 0 : last.round()) > SILENT_ROUNDS) {
                absent.add(member.node() + ": "
                        + refusals.getOrDefault(
                                member.node(),
                                "It does not answer. Start it, or replace or remove it and wipe its disk."));
            } else if (last == null || !last.isDone()) {
                busy.add(member.node() + ": "
                        + (last == null
                                ? "It has not answered yet."
                                : last.report().activity()));
            }
        }
        return String.join(" ", absent.isEmpty() || hasFailed() ? busy : absent);
    }
}
