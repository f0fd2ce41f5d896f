package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class FeedIdsTest {
    @Test
    void anIdWithHomesKeepsItsForm() {
        String id = "7-9b1e44c07a52d6f8_start~YWNtZT8_~Yg";
        List<String> homes = List.of("acme??", "b");

        assertThat(FeedIds.of(List.of("7-9b1e44c07a52d6f8", "start"), homes)).isEqualTo(id);
        assertThat(FeedIds.homesIn(id)).isEqualTo(homes);
        assertThat(FeedIds.homesIn("start")).isEmpty();
        assertThat(FeedIds.homesIn("start~")).isEqualTo(FeedIds.MANY_HOMES);
        assertThatThrownBy(() -> FeedIds.homesIn("start~*")).isInstanceOf(Refusal.class);
    }

    @Test
    void anIdListsNoHomesThatWouldMakeItTooLong() {
        assertThat(FeedIds.bounded(List.of("a".repeat(400), "b".repeat(400)))).isEqualTo(FeedIds.MANY_HOMES);
        assertThat(FeedIds.homesIn("start" + "~Yg".repeat(1_000))).isEqualTo(FeedIds.MANY_HOMES);
    }
}
