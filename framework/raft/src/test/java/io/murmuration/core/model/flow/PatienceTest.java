package io.murmuration.core.model.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class PatienceTest {
    @Test
    void theLongestTimeoutsKeepAQuarterOfTheTurnsWhateverOthersChoose() {
        for (int ranks = 1; ranks < 1 << 9; ranks++) {
            int waiting = ranks;
            Patience patience = new Patience();
            int[] turns = new int[Patience.RANKS];
            IntStream.range(0, 80).forEach(_ -> turns[patience.next(waiting)]++);

            assertThat(turns[Patience.highest(ranks)]).isGreaterThanOrEqualTo(20);
            assertThat(turns[Integer.numberOfTrailingZeros(ranks)]).isGreaterThanOrEqualTo(40);
            assertThat(IntStream.range(0, Patience.RANKS))
                    .allMatch(rank -> (turns[rank] > 0) == ((waiting & (1 << rank)) != 0));
        }
    }
}
