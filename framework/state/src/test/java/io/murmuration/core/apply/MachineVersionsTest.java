package io.murmuration.core.apply;

import static io.murmuration.core.apply.Till.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;
import java.io.Serializable;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a Machine does with entries that its release may be unable to apply. */
class MachineVersionsTest {
    /** Appends its text and the active version to the state. Its fold throws if the text is empty. */
    record Note(String text) implements Command<String>, Serializable {}

    private static StateMachine.Builder<String> folds() {
        return StateMachine.startingFrom("").on(Note.class, (state, note, meta) -> {
            if (note.text().isEmpty()) {
                throw new IllegalArgumentException("no text");
            }
            return Applied.of(state + note.text() + "@" + meta.version() + " ", "");
        });
    }

    private static Blueprint<String> release(int version) {
        StateMachine<String> machine = folds().version(version, (from, to) -> new Note(from + ">" + to))
                .covering(Note.class);
        return new Blueprint<>("notes", Till.SELF, machine, Till.CODEC, MachineSettings.DEFAULT);
    }

    private static Machine<String> opened(int version) {
        Machine<String> machine = new Machine<>(release(version), Till.MEMBERS);
        feed(machine, Till.open(Till.GATEWAY_ID, "n1"));
        return machine;
    }

    private static Payload activation(int version) {
        return new Payload.MembersSet(Till.MEMBERS.withMachineVersion(version));
    }

    private static Payload note(long sequence, String text) {
        return Till.proposed(1, sequence, 1, new Note(text));
    }

    private static List<Effect> feed(Machine<?> machine, Payload payload) {
        return machine.committed(List.of(entry(machine.applied().index() + 1, payload)), true);
    }

    private static FoldFailed failure(List<Effect> effects) {
        return (FoldFailed) Till.only(Effect.Stop.class, effects).get(0).cause();
    }

    @Test
    void runsTheUpgradeOnceForEachRise() {
        Machine<String> machine = opened(3);

        // The configuration of a restored group starts again at 0.
        List.of(note(1, "a"), activation(1), activation(1), note(2, "b"), activation(0), activation(1), activation(3))
                .forEach(payload -> feed(machine, payload));

        assertThat(machine.state()).isEqualTo("a@0 0>1@1 b@1 1>3@3 ");
    }

    @Test
    void anOlderReleaseStopsBeforeTheActivation() {
        Machine<String> machine = opened(1);

        FoldFailed failure = failure(feed(machine, activation(2)));

        assertThat(failure.machineTooOld()).isTrue();
        assertThat(failure).hasMessageContainingAll("machine version 2 at index 2", "has version 1", "deploy");
        assertThat(machine.applied().index()).isOne();
    }

    @Test
    void olderReleaseRefusesASnapshotOfALaterVersion() {
        Machine<String> newer = opened(2);
        feed(newer, activation(2));
        Image<?> image = newer.appliedState().image();
        Machine<String> older = Machine.withoutState(release(1));

        assertThatThrownBy(() -> Machine.restored(release(1), image)).hasMessageContaining("has version 1");
        assertThatThrownBy(() -> older.restore(image)).hasMessageContaining("has version 1");
        assertThat(older.hasState()).isFalse();
    }

    @Test
    void onlyAFoldThatThrowsUnderThePolicyIsReplacedByASnapshot() {
        MachineOptions rejecting =
                folds().rejectingOnException().covering(Note.class).options();
        MachineOptions plain = folds().covering(Note.class).options();
        FoldFailed threw = failure(feed(opened(0), note(1, "")));
        FoldFailed undecodable =
                failure(feed(opened(0), new Payload.Proposed(Till.session(1), 1, 1, new Encoded(1, "", new byte[1]))));
        FoldFailed tooOld = failure(feed(opened(0), activation(1)));

        assertThat(threw.needsSnapshot(rejecting, Till.MEMBERS, "n1")).isTrue();
        assertThat(threw.needsSnapshot(plain, Till.MEMBERS, "n1")).isFalse();
        assertThat(threw.needsSnapshot(rejecting, Members.voting(List.of(Till.SELF)), "n1"))
                .isFalse();
        assertThat(undecodable.needsSnapshot(rejecting, Till.MEMBERS, "n1")).isFalse();
        assertThat(tooOld.needsSnapshot(rejecting, Till.MEMBERS, "n1")).isFalse();
    }
}
