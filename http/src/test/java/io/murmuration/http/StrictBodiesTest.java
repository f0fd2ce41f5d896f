package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StrictBodiesTest {

    private final StrictBodies bodies = new StrictBodies(() -> 0);

    @Test
    void onlyBodiesThatAreStillHeldCount() {
        List<byte[]> unread = new ArrayList<>(List.of(new byte[200]));
        assertThat(bodies.admit(unread.get(0), 100)).isTrue();
        System.gc();
        assertThat(bodies.admit(new byte[1], 100)).isFalse();

        unread.clear();
        System.gc();

        assertThat(bodies.admit(new byte[1], 100)).isTrue();
    }
}
