package io.murmuration.core.apply.leader;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.PartNames;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.VoterTypes.Voter;
import io.murmuration.machine.internal.TypeFingerprint;
import io.murmuration.machine.internal.TypeHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Compares the leader's types with a voter's, whether each release has a fingerprint of them or lists their parts. */
record VoterForms(Voter voter) {

    /** Whether it could overwrite values of a form without a loss. */
    boolean keeps(TypeFingerprint form) {
        return formsOf(form.name()).anyMatch(own -> own.keeps(form));
    }

    /** Whether a name that it lacks is only an earlier form of one of its types. */
    boolean succeeds(String name) {
        TypeFingerprint form = VoterTypes.isFingerprint(name) ? TypeFingerprint.parse(name) : null;
        return form != null && formsOf(form.name()).anyMatch(own -> own.succeeds(form));
    }

    /** Whether the group may adopt a form of the leader. */
    boolean reads(TypeFingerprint form) {
        return (!voter.lacks().contains(form.text()) || succeeds(form.text()))
                && (!hasPartOf(form, voter.lacks()) || keeps(form))
                && voter.lacks().stream().filter(PartNames::isForm).noneMatch(name -> hasPartOf(form, Set.of(name)));
    }

    /** The names that a result uses and it lacks, and the unadopted plain forms whose fields it could ignore. */
    Stream<String> missing(Set<String> used, TypeHistory.Standing types) {
        return Stream.concat(
                voter.lacks().stream().filter(name -> used.contains(name) && !contradictsData(name, types)),
                types.unknown().stream()
                        .filter(form -> voter.lacks().contains(form.type() + Codec.PART_SEPARATOR)
                                && hasPartOf(form, used)
                                && !keeps(form))
                        .map(TypeFingerprint::text));
    }

    /** Whether it has given a field an unrelated type, while the group's values have the leader's. */
    private boolean contradictsData(String name, TypeHistory.Standing types) {
        return PartNames.conflicts(name, voter.lacks())
                && PartNames.isOfClass(name) // The history has no bare values.
                && types.unadopted().noneMatch(form -> hasPartOf(form, Set.of(name)));
    }

    static boolean hasPartOf(TypeFingerprint form, Set<String> names) {
        String prefix = form.type() + Codec.PART_SEPARATOR;
        return names.stream().anyMatch(name -> name.startsWith(prefix));
    }

    /** It may include other types whose names begin alike. */
    private Stream<TypeFingerprint> formsOf(String type) {
        Map<String, TypeFingerprint> forms = new TreeMap<>();
        Map<String, List<String>> parts = new TreeMap<>();
        voter.names().stream().filter(name -> name.startsWith(type)).forEach(name -> {
            int separator = name.indexOf(Codec.PART_SEPARATOR);
            if (VoterTypes.isFingerprint(name)) {
                TypeFingerprint form = TypeFingerprint.parse(name);
                forms.put(form.type(), form);
            } else if (separator >= 0 && separator < name.length() - 1) {
                parts.computeIfAbsent(name.substring(0, separator), any -> new ArrayList<>())
                        .add(name.substring(separator + 1));
            }
        });
        parts.forEach((name, fields) -> forms.putIfAbsent(name, TypeFingerprint.of(name, "", fields)));
        return forms.values().stream();
    }
}
