package io.murmuration.compatibility.release;

import io.murmuration.Group;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.time.Duration;

/** A released state without entities that has a feed. Its names and its fold must never change. */
record Turnstile(int visits) {
    static final String GROUP = "turnstile";
    static final int FEED_BYTES = 4_096;

    record Visit(String text) implements Command<Void> {}

    static Group<Turnstile> group() {
        return Group.of(
                GROUP,
                StateMachine.startingFrom(new Turnstile(0))
                        .on(
                                Visit.class,
                                (state, visit, meta) -> Applied.of(new Turnstile(state.visits + 1))
                                        .publish(new Library.Event(visit.text)))
                        .publishing(Library.Event.class, Duration.ofDays(7), FEED_BYTES)
                        .covering(Visit.class));
    }
}
