package io.murmuration.actor.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExcessPoolTest {
    private final ExcessPool pool = new ExcessPool(100, () -> 50);
    private final List<String> woken = new ArrayList<>();
    private final ExcessPool.Claim a = claim("a");
    private final ExcessPool.Claim b = claim("b");
    private final ExcessPool.Claim c = claim("c");
    private final ExcessPool.Claim d = claim("d");

    private ExcessPool.Claim claim(String name) {
        return pool.new Claim(() -> woken.add(name));
    }

    private void fill() {
        a.exceeds(50);
        b.exceeds(50);
        assertThat(c.admits()).isFalse();
        assertThat(d.admits()).isFalse();
    }

    @Test
    void oneReplicaAloneNeverStopsTheOthers() {
        a.exceeds(1_000_000);

        assertThat(b.admits()).isTrue();
    }

    @Test
    void freedRoomGoesToTheReplicaThatHasWaitedLongest() {
        fill();

        a.exceeds(0);

        assertThat(woken).containsExactly("c");
        assertThat(List.of(a.admits(), c.admits(), d.admits())).containsExactly(false, true, false);
    }

    @Test
    void aReservationLastsForOneWholeMessage() {
        fill();
        c.begin();
        a.exceeds(0);
        c.end();
        assertThat(woken).containsExactly("c");

        c.begin();
        c.end();

        assertThat(woken).containsExactly("c", "d");
    }

    @Test
    void anExpiredClaimFreesItsRoomOnlyOnce() {
        fill();
        long due = c.expireOthers(0);

        c.expireOthers(due);
        assertThat(d.expireOthers(due)).isEqualTo(due + ExcessPool.TIMEOUT_NANOS);
        a.exceeds(0);

        assertThat(woken).containsExactly("c");
    }

    @Test
    void aStoppedReplicaNeitherHoldsRoomNorWaits() {
        fill();

        c.close();
        a.close();

        assertThat(woken).containsExactly("d");
    }
}
