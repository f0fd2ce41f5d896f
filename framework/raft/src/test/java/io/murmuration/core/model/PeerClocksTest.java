package io.murmuration.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.time.PeerClocks;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The time that n1 uses, given the clocks that it has heard. */
final class PeerClocksTest {
    private static final long TIME = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;
    private static final long YEAR = 365 * 24 * HOUR;
    private static final long MS = 1_000_000;

    private final PeerClocks clocks = new PeerClocks();

    /** It overflows during a test. */
    private long now = Long.MAX_VALUE - 5 * MS;

    private long agreed(long own, long logged) {
        List<Peer> voters = Stream.of("n1", "n2", "n3")
                .map(node -> new Peer(node, new UUID(0, 1)))
                .toList();
        clocks.applied("shop", logged, now);
        return clocks.agreed("shop", Members.voting(voters), "n1", own, now);
    }

    @Test
    void aNodeUsesItsOwnClockIfItHasHeardNoVoterOrIsCloseToThem() {
        clocks.heard("learner", TIME - YEAR, now);
        assertThat(agreed(TIME, 0)).isEqualTo(TIME);

        clocks.heard("n2", TIME - 900, now);
        clocks.heard("n3", TIME - 900, now);
        assertThat(agreed(TIME, 0)).isEqualTo(TIME);
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR, -YEAR, HOUR, -HOUR})
    void oneWrongClockOfThreeIsOutvoted(long error) {
        clocks.heard("n2", TIME, now);
        clocks.heard("n3", TIME, now);
        now += 60_000 * MS;
        assertThat(agreed(TIME + error, TIME + error)).isEqualTo(TIME + 60_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR, -YEAR, HOUR, -HOUR})
    void theLogSettlesATieOfTwo(long error) {
        clocks.heard("n2", TIME + error, now);
        assertThat(agreed(TIME, TIME - 60_000)).isEqualTo(TIME);
        assertThat(agreed(TIME, TIME + 500)).isEqualTo(TIME);

        now += 601_000 * MS;
        clocks.heard("n3", TIME, now);
        assertThat(agreed(TIME + error, TIME - 60_000)).isEqualTo(TIME);
    }

    @Test
    void aTieWithoutALogTakesTheEarlierClock() {
        clocks.heard("n2", TIME, now);
        assertThat(agreed(TIME + YEAR, 0)).isEqualTo(TIME);
    }

    @Test
    void messagesThatWaitedInAPauseDoNotSetTheTimeBackButACorrectionDoes() {
        List<String> others = List.of("n2", "n3");
        others.forEach(node -> clocks.heard(node, TIME, now));
        now += 30_000 * MS;
        others.forEach(node -> clocks.heard(node, TIME + 100, now));
        assertThat(agreed(TIME + 30_000, TIME)).isEqualTo(TIME + 30_000);

        now += 1_000 * MS;
        others.forEach(node -> clocks.heard(node, TIME - HOUR, now));
        assertThat(agreed(TIME + 31_000, TIME)).isEqualTo(TIME - HOUR);
    }
}
