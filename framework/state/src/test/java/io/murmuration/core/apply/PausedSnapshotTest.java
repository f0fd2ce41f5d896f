package io.murmuration.core.apply;

import static io.murmuration.core.apply.Till.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A snapshot of a mutable state is taken again at the current index, and nothing is folded until it is encoded. */
class PausedSnapshotTest {

    private final Machine<List<String>> machine = Till.fresh();

    private List<Effect> commit(long index) {
        return machine.committed(List.of(entry(index, new Payload.NoOp())), true);
    }

    /** Asks for a snapshot at 1, which turns out to be mutable when 2 is applied. */
    private List<Effect> pause() {
        commit(1);
        assertThat(machine.snapshotNow()).singleElement().isInstanceOf(Effect.Take.class);
        commit(2);
        return machine.snapshotNeedsPause(1);
    }

    @Test
    void foldsNothingUntilTheStateIsEncoded() {
        assertThat(pause())
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.TakePaused.class,
                        take -> assertThat(take.image().last().index()).isEqualTo(2));

        assertThat(commit(3)).isEmpty();
        assertThat(machine.snapshotEncoded(1)).isEmpty();
        assertThat(machine.applied().index()).isEqualTo(2);
        assertThat(machine.snapshotEncoded(2)).containsExactly(new Effect.Continue());
        machine.slice();
        assertThat(machine.applied().index()).isEqualTo(3);
    }

    @Test
    void resumesWhenTheSnapshotFails() {
        pause();
        commit(3);

        assertThat(machine.snapshotEnded(2, false)).containsExactly(new Effect.Continue());
        assertThat(machine.isPaused()).isFalse();
    }

    @Test
    void servesReadsAndHealthProbesWhilePaused() {
        pause();

        assertThat(machine.read(2, (state, applied) -> {})).singleElement().isInstanceOf(Effect.Serve.class);
        assertThat(machine.pulse()).containsExactly(new Effect.Alive(2));
    }
}
