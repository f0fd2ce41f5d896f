package io.murmuration.core.log;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.PartNames;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.VoterTypes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tracks which of the leader's types and type parts the other members lack, according to their announcements. That
 * happens only during an application upgrade. No replica skips a committed entry, so a member stops at a command that
 * it cannot decode. Not thread-safe.
 */
final class PeerTypeSupport {
    /** The name of a migration's version. */
    private static final Pattern VERSION = Pattern.compile("([^@]+)@([0-9]+)");

    private final Set<String> own;
    private final Set<String> announced;
    private final Set<Peer> differing = new HashSet<>();
    private final Function<Encoded, Set<String>> partsOf;
    private final Map<Peer, Set<String>> lacking = new HashMap<>();
    private final Map<Peer, Set<String>> incomplete = new HashMap<>();

    PeerTypeSupport(LogSettings settings) {
        this.own = new HashSet<>(settings.types());
        if (!own.isEmpty()) {
            own.addAll(settings.capabilities().typeParts());
        }
        this.announced = CapabilityAnnouncement.of(settings).names();
        this.partsOf = settings.capabilities().partsOf();
    }

    /** A member has announced the names that its version knows. */
    void onAnnouncement(Peer peer, Set<String> names) {
        incomplete.put(peer, PartHashes.incomplete(own, names));
        Set<String> lacks = new TreeSet<>(PartHashes.lacking(own, names));
        for (String name : own) {
            if (!names.contains(name) && !PartNames.isForm(name) && lists(names, name)) {
                lacks.add(name);
            }
        }
        lacks.addAll(lackedBeforeMigrations(names));
        // It may ignore the fields of a type that is plain here. The dry run compares them.
        names.stream()
                .filter(VoterTypes::isFingerprint)
                .map(VoterTypes::listingOf)
                .filter(listing -> own.contains(listing) && !names.contains(listing))
                .forEach(lacks::add);
        if (lacks.isEmpty() && announced.containsAll(names)) {
            differing.remove(peer);
        } else {
            differing.add(peer);
        }
        if (lacks.isEmpty()) {
            lacking.remove(peer);
        } else {
            lacking.put(peer, lacks);
        }
    }

    /**
     * A migration gives each type within its class another prefix, also where that type occurs outside it. A member
     * without the migration reads only those other occurrences, and converts nothing in them. Their parts are therefore
     * compared under the member's prefix.
     */
    private Set<String> lackedBeforeMigrations(Set<String> names) {
        List<String> unknown = own.stream()
                .filter(name -> !names.contains(name))
                .map(VERSION::matcher)
                .filter(Matcher::matches)
                .map(found -> PartNames.ofMigration(found.group(1), found.group(2)))
                .toList();
        if (unknown.isEmpty()) {
            return Set.of();
        }
        Map<String, String> listings = new HashMap<>();
        names.stream()
                .filter(name -> !name.isEmpty() && name.indexOf(Codec.PART_SEPARATOR) == name.length() - 1)
                .forEach(listing -> listings.put(typeOf(listing), listing));
        Map<String, String> ownByTheirs = new HashMap<>();
        for (String name : own) {
            int end = name.indexOf(Codec.PART_SEPARATOR);
            String listing = end < 0 ? null : listings.get(typeOf(name));
            String prefix = name.substring(0, Math.max(0, end)) + "@";
            if (listing != null && unknown.stream().anyMatch(version -> prefix.contains(version + "@"))) {
                ownByTheirs.put(listing + name.substring(end + 1), name);
            }
        }
        Set<String> forms = PartHashes.lacking(ownByTheirs.keySet(), names);
        ownByTheirs.keySet().removeIf(name -> PartNames.isForm(name) ? !forms.contains(name) : names.contains(name));
        return Set.copyOf(ownByTheirs.values());
    }

    /** The type of a part, without its migrations. */
    private static String typeOf(String part) {
        return part.substring(0, part.indexOf(Codec.PART_SEPARATOR)).split("@", -1)[0];
    }

    /** Whether a member lacks anything of this release, or has more. */
    boolean areMixed(Members members) {
        return members.everyone().anyMatch(differing::contains);
    }

    /** The fields of the values that a member cannot read, because they lack a field that it requires. */
    Set<String> incompleteFor(Peer peer) {
        return incomplete.getOrDefault(peer, Set.of());
    }

    Set<String> lackedBy(Peer peer) {
        return lacking.getOrDefault(peer, Set.of());
    }

    /** A part says nothing about a member that does not list its type, which may have been renamed. */
    private static boolean lists(Set<String> names, String name) {
        int separator = name.indexOf(Codec.PART_SEPARATOR);
        return separator < 0 ? !names.isEmpty() : names.contains(name.substring(0, separator + 1));
    }

    /**
     * Whether the members can decode a command: a majority, and every member that is responsive. One that is down may
     * come back with another version, and must not block the group.
     */
    boolean carry(Members members, Encoded command, Predicate<Peer> responsive) {
        return lacking.isEmpty() || have(members, partsOf.apply(command), responsive);
    }

    /** Like {@link #carry}, for a type that this node must know too. */
    boolean know(Members members, String type, Predicate<Peer> responsive) {
        return (own.isEmpty() || own.contains(type)) && have(members, Set.of(type), responsive);
    }

    private boolean have(Members members, Set<String> used, Predicate<Peer> responsive) {
        // Another fingerprint may as well be a newer one.
        Predicate<Peer> able =
                peer -> used.stream().filter(lackedBy(peer)::contains).allMatch(VoterTypes::isFingerprint);
        // If neither release reads the other's field, no order of deployment helps, so the majority decides.
        Predicate<Peer> conflicting = peer -> used.stream()
                .anyMatch(name -> lackedBy(peer).contains(name) && PartNames.conflicts(name, lackedBy(peer)));
        // The same holds if each of them requires a field that the other lacks.
        Predicate<Peer> renamed =
                peer -> used.stream().filter(lackedBy(peer)::contains).allMatch(incompleteFor(peer)::contains);
        return Quorum.reached(members, able)
                && members.everyone().allMatch(able.or(conflicting).or(renamed).or(responsive.negate()));
    }
}
