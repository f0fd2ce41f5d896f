package io.murmuration.testkit;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Machines of entities with one mistake each, which the kit and the simulator must both find. */
public final class FaultyEntities {
    private FaultyEntities() {}

    public record Put(String key, String text) implements Command<String> {}

    /** Its constructor changes the text again when it is decoded. */
    record Growing(String text) {
        Growing {
            text = text.startsWith("!") ? text + "!" : text;
        }
    }

    record Texts(Set<String> all) {}

    record Lines(List<String> all) {}

    public static StateMachine<?> changedByEncoding() {
        return Entities.startingFrom(new Growing(""), Put.class, Put::key)
                .on(Put.class, (entity, put, meta) -> Applied.of(new Growing("!" + put.text()), "done"))
                .build();
    }

    public static StateMachine<?> dependingOnHashOrder() {
        return Entities.startingFrom(new Texts(Set.of()), Put.class, Put::key)
                .on(Put.class, (entity, put, meta) -> {
                    Set<String> all = new HashSet<>(entity.all());
                    all.add(put.text());
                    return Applied.of(new Texts(all), String.join(",", entity.all()));
                })
                .build();
    }

    public static StateMachine<?> modifyingInPlace() {
        return Entities.startingFrom(new Lines(List.of()), Put.class, Put::key)
                .on(Put.class, (entity, put, meta) -> {
                    List<String> all = entity.all().isEmpty() ? new ArrayList<>() : entity.all();
                    all.add(put.text());
                    return Applied.of(new Lines(all), "done");
                })
                .build();
    }
}
