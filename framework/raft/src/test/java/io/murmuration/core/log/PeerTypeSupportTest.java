package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Encoded;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A member holds up a command only if it can catch up with the majority by a rollout. */
final class PeerTypeSupportTest {
    private static final Set<String> TYPES = Set.of("Add");
    private static final Set<String> OWN = Set.of("Add#", "Add#amount", "Add#amount:long");

    @SafeVarargs
    private static boolean carriesBeside(Set<String>... members) {
        var capabilities = new Capabilities(8, OWN, any -> Set.of("Add", "Add#amount"), Map.of(), false, 0);
        var support = new PeerTypeSupport(new LogSettings(Logs.T, 1 << 20, 0, false, any -> true, TYPES, capabilities));
        support.onAnnouncement(peer("a"), PartHashes.announcementOf(TYPES, members[0]));
        support.onAnnouncement(peer("b"), PartHashes.announcementOf(TYPES, members[1]));
        return support.carry(Logs.members("a", "b", "l"), new Encoded(0, "Add", new byte[0]), any -> true);
    }

    @Test
    void aMemberThatOnlyLacksAFieldIsProtected() {
        assertThat(carriesBeside(OWN, Set.of("Add#"))).isFalse();
    }

    @Test
    void theMajorityDecidesIfAFieldIsRenamedWithoutAnAlias() {
        Set<String> renamed = Set.of("Add#", "Add#cents", "Add#cents:long");

        assertThat(carriesBeside(OWN, renamed)).isTrue();
        assertThat(carriesBeside(renamed, renamed)).isFalse();
    }
}
