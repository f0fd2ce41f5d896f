package io.murmuration.compatibility.life.verdict;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A kind of change from one release to the next.
 *
 * @param places where it can be made
 * @param remedies the corrections that its author could make, if the advice names them
 */
record Change(String name, Form before, Form after, Set<Place> places, List<Remedy> remedies, Set<Trait> traits) {
    record Remedy(Pattern advice, Form corrected) {}

    enum Trait {
        /** The guide allows it, so its verdict must be safe. */
        SAFE,
        /** It stores the same bytes, so the check must call a rollback possible. */
        REVERSIBLE,
        /** The advice must lead to a deployment, and not back to the previous release. */
        FEASIBLE,
        /** The backup has values with what only the old release can hold. */
        EXTRA_IN_USE,
        /** Only check-release has to notice it, so the node that gets it may answer wrongly. */
        UNSEEN_BY_NODES,
        /** It concerns no record, so it has no nested variant. */
        FLAT
    }

    static Change of(String name, Form before, Form after, Trait... traits) {
        return new Change(name, before, after, EnumSet.allOf(Place.class), List.of(), Set.of(traits));
    }

    Change at(Place... only) {
        return new Change(name, before, after, Set.of(only), remedies, traits);
    }

    Change advised(String advice, Form corrected) {
        List<Remedy> all = new ArrayList<>(remedies);
        all.add(new Remedy(Pattern.compile(advice), corrected));
        return new Change(name, before, after, places, all, traits);
    }

    /** Adds the remedy of a migration, which converts the ObjectNode {@code old}. */
    Change migratedBy(String statements) {
        Form migrated = after.migrated(statements);
        return advised("migration", before.hasExtra && !after.hasExtra ? migrated.droppingExtra() : migrated);
    }

    boolean is(Trait trait) {
        return traits.contains(trait);
    }
}
