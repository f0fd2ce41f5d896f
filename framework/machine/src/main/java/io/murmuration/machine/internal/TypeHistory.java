package io.murmuration.machine.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The fields that a group's values may have. A group need not have seen every release, so the fields decide which of
 * two forms is the newer one. Each migration version of a type has its own entry. Immutable.
 *
 * @param adopted the last adopted fingerprint, by {@link TypeFingerprint#type}
 */
public record TypeHistory(Map<String, TypeFingerprint> adopted) {

    /** A history without types. */
    public static final TypeHistory EMPTY = new TypeHistory(Map.of());

    /** Stands for all types of a release. It is adopted when all running voters have exactly those. */
    public static final String RELEASE = "*";

    /** The setting that lets a release drop fields. */
    public static final String OVERRIDE = "murmuration.accept-dropped-fields";

    /** Precedes a type in the entry whose shape counts its accepted losses. */
    private static final String LOSSES = "-";

    /** Sorts the types. */
    public TypeHistory {
        adopted = new TreeMap<>(adopted);
    }

    /**
     * The fields that one form would drop from another.
     *
     * @param own the release's form
     * @param stored the adopted form
     * @param earlier how often the group has accepted a loss of this type
     */
    public record Loss(TypeFingerprint own, TypeFingerprint stored, int earlier) {

        /** What an operator adds to {@link #OVERRIDE}. It fits neither other forms nor a repetition of this loss. */
        public String id() {
            return stored.type() + "~"
                    + Integer.toHexString((earlier + " " + stored.text() + " " + own.text()).hashCode());
        }

        /** The entries to adopt if it is accepted. */
        public Stream<TypeFingerprint> accepted() {
            return Stream.of(
                    own, new TypeFingerprint(LOSSES + own.type(), Integer.toString(earlier + 1), List.of(), Map.of()));
        }
    }

    /**
     * The fingerprints of a release that are not the adopted ones.
     *
     * @param unknown those that the group can adopt without a loss
     * @param superseded those that would drop a field
     */
    public record Standing(List<TypeFingerprint> unknown, Map<TypeFingerprint, Loss> superseded) {

        /** Both kinds. */
        public Stream<TypeFingerprint> unadopted() {
            return Stream.concat(unknown.stream(), superseded.keySet().stream());
        }

        /** Whether all running voters have had the release's types. */
        public boolean isReleaseAdopted() {
            return unknown.isEmpty()
                    || unknown.stream().noneMatch(each -> each.type().equals(RELEASE));
        }
    }

    /**
     * Compares a release with this history.
     *
     * @param lenient the fingerprints of its types that may ignore an unknown field. The others fail to read it
     */
    public Standing standingOf(TypeHistory release, Set<String> lenient) {
        List<TypeFingerprint> unknown = new ArrayList<>();
        Map<TypeFingerprint, Loss> superseded = new LinkedHashMap<>();
        release.adopted.forEach((type, own) -> {
            TypeFingerprint stored = adopted.get(type);
            if (stored == null) {
                unknown.add(own);
                return;
            }
            Set<String> lacking = lacking(own, stored, release, new HashSet<>());
            // A strict form erases nothing, so the stored values keep the fields that it lacks.
            TypeFingerprint next = lacking.isEmpty() ? own : stored.widenedBy(own);
            if (lacking.stream().anyMatch(lenient::contains)) {
                superseded.put(own, new Loss(own, stored, countIn(LOSSES + type)));
            } else if (!next.equals(stored)) {
                unknown.add(next);
            }
        });
        return new Standing(unknown, superseded);
    }

    /**
     * The forms on the paths to the stored fields that a release lacks. It follows only fields whose class has changed,
     * because a class that keeps its name is compared with its own entry.
     */
    private Set<String> lacking(
            TypeFingerprint own, TypeFingerprint stored, TypeHistory release, Set<List<String>> visited) {
        Set<String> forms = new HashSet<>();
        if (own.versions() > stored.versions() || !visited.add(List.of(own.type(), stored.type()))) {
            return forms;
        }
        own.links().forEach((field, target) -> {
            String former = stored.links().getOrDefault(field, target);
            if (!former.equals(target)) {
                release.formOf(target)
                        .ifPresent(reader -> formOf(former)
                                .ifPresent(written -> forms.addAll(lacking(reader, written, release, visited))));
            }
        });
        if (!forms.isEmpty() || !own.fields().containsAll(stored.fields())) {
            forms.add(own.text());
        }
        return forms;
    }

    private Optional<TypeFingerprint> formOf(String link) {
        return adopted.values().stream()
                .filter(form -> form.isTargetOf(link))
                .max(Comparator.comparingLong(TypeFingerprint::versions));
    }

    /** Takes over the higher counts of another history's accepted losses, so that their overrides stay used up. */
    public TypeHistory withLossesOf(TypeHistory other) {
        Map<String, TypeFingerprint> next = new TreeMap<>(adopted);
        other.adopted.forEach((type, entry) -> {
            if (type.startsWith(LOSSES) && other.countIn(type) > countIn(type)) {
                next.put(type, entry);
            }
        });
        return new TypeHistory(next);
    }

    private int countIn(String entry) {
        TypeFingerprint losses = adopted.get(entry);
        return losses == null ? 0 : Integer.parseInt(losses.shape());
    }

    /** Replaces the entries of these fingerprints' types. */
    public TypeHistory adopting(Collection<String> fingerprints) {
        Map<String, TypeFingerprint> next = new TreeMap<>(adopted);
        fingerprints.stream().map(TypeFingerprint::parse).forEach(each -> next.put(each.type(), each));
        return new TypeHistory(next);
    }
}
