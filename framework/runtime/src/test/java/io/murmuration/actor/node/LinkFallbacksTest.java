package io.murmuration.actor.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.NodeRpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LinkFallbacksTest {
    private static final String OTHER = "10.0.0.3:25520";

    private final LinkFallbacks fallbacks = new LinkFallbacks(new NodeRpc.LinkAt("10.0.0.2:25520", 7002));
    private long now;

    @Test
    void warnsOfAnUnreachablePortAfterTenSecondsAndThenEveryTenMinutes() {
        assertThat(fallBack(10, OTHER, 7003)).isEmpty();
        assertThat(fallBack(600, OTHER, 7003))
                .singleElement()
                .asString()
                .contains("messages to n3", "no connection to 10.0.0.3:7003", "On n3", "murmuration.links.bind-port");
        assertThat(fallBack(1, OTHER, 7003)).hasSize(1);
    }

    @Test
    void namesItsOwnPortIfTheOtherNodeIsTheOneThatConnects() {
        assertThat(fallBack(11, "10.0.0.1:25520", 7001))
                .singleElement()
                .asString()
                .contains("no connection to 10.0.0.2:7002", "On this node");
    }

    @Test
    void doesNotWarnOfANodeThatIsDownOrHasJustReturned() {
        fallBack(1, OTHER, 7003);

        assertThat(whileDown(60)).isEmpty();
        assertThat(fallBack(5, OTHER, 7003)).isEmpty();
    }

    @Test
    void noticesThatANodeHasRestartedWithoutLinks() {
        fallBack(2, OTHER, 7003);
        whileDown(30);

        assertThat(fallBack(11, OTHER, 0)).singleElement().asString().contains("n3 offers no link");
    }

    /** Each second, the other node announces itself and a message to it finds no link. */
    private List<String> fallBack(int seconds, String address, int port) {
        List<String> warnings = new ArrayList<>();
        for (int i = 0; i < seconds; i++) {
            now += TimeUnit.SECONDS.toNanos(1);
            fallbacks.announced("n3", new NodeRpc.LinkAt(address, port), now);
            fallbacks.announced("n3", new NodeRpc.LinkAt(address, 0), now);
            fallbacks.fellBack(address, now).ifPresent(warnings::add);
        }
        return warnings;
    }

    private List<String> whileDown(int seconds) {
        List<String> warnings = new ArrayList<>();
        for (int i = 0; i < seconds; i++) {
            now += TimeUnit.SECONDS.toNanos(1);
            fallbacks.fellBack(OTHER, now).ifPresent(warnings::add);
        }
        return warnings;
    }
}
