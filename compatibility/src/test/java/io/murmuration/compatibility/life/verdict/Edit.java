package io.murmuration.compatibility.life.verdict;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A sentence of the grammar: one change, to one kind of stored value, of a group or a sharded service. */
record Edit(Change change, Place place, Nesting nesting, boolean sharded) {

    /** Each change in each of its places, at the top level and nested. The seed chooses the rest, and the order. */
    static List<Edit> all(long seed) {
        Random random = new Random(seed);
        List<Nesting> nested = List.copyOf(EnumSet.complementOf(EnumSet.of(Nesting.TOP)));
        List<Edit> all = new ArrayList<>();
        for (Change change : Changes.ALL) {
            for (Place place : change.places().stream().sorted().toList()) {
                all.add(new Edit(change, place, Nesting.TOP, random.nextInt(5) == 0));
                if (!change.is(Change.Trait.FLAT)) {
                    Nesting nesting = nested.get(random.nextInt(nested.size()));
                    all.add(new Edit(change, place, nesting, random.nextInt(5) == 0));
                }
            }
        }
        Collections.shuffle(all, random);
        return all;
    }

    /** Reads edits as {@link #toString} prints them, with commas between them. */
    static List<Edit> parse(String text) {
        return Stream.of(text.split(",", -1))
                .map(edit -> edit.split(":", -1))
                .map(words -> new Edit(
                        Changes.ALL.stream()
                                .filter(change -> change.name().equals(words[0]))
                                .filter(change -> change.places().contains(Place.valueOf(words[1])))
                                .findFirst()
                                .orElseThrow(() -> new IllegalArgumentException(
                                        "No change " + words[0] + " has the place " + words[1])),
                        Place.valueOf(words[1]),
                        Nesting.valueOf(words[2]),
                        words.length > 3))
                .toList();
    }

    @Override
    public String toString() {
        return change.name() + ":" + place + ":" + nesting + (sharded ? ":sharded" : "");
    }
}
