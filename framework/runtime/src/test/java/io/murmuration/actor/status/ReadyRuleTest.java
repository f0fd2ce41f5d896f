package io.murmuration.actor.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Status;
import io.murmuration.core.model.MemberProbe;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Judges n1, whose groups have the voters n1, n2 and n3. */
final class ReadyRuleTest {
    private static final List<String> VOTERS = List.of("n1", "n2", "n3");

    private List<ReadyRule.Service> services = List.of();

    /** An answer is "serves", "elects", "down", or the leader that a member without a state follows. */
    @ParameterizedTest
    @CsvSource({
        "stopped,         , 0, down down,   true",
        "stopped,         , 0, down,        true",
        "stopped,         , 0, down serves, false",
        "stopped,         , 0, n3,          false",
        "stopped,         , 0, '',          false",
        "stopped,         , 0, elects down, true",
        "stopped,         , 0, elects,      false",
        "stopped,         , 0, elects elects, false",
        "follower,        , 8, elects elects, false",
        "forked,          , 0, elects elects, false",
        "recovering,      , 0, elects elects, false",
        "recovering,      , 0, serves,      false",
        "forked,          , 0, serves,      false",
        "superseded,      , 0, down down,   false",
        "waiting,         , 0, serves,      false",
        "follower,      n2, 8, serves,      false",
        "follower,      n2, 8, n2 n2,       true",
        "follower,      n3, 8, down,        false",
        "follower,        , 8, serves,      false",
        "pre-candidate,   , 8, '',          true",
        "founding,        , 0, '',          true"
    })
    void aFaultIsIgnoredOnlyBesideAGroupThatServesAndIfNoMemberDoesBetter(
            String role, String leader, int level, String answers, boolean ready) {
        ReplicaCheck faulty = faulty(status("g", role, leader, level), answers);

        assertThat(isReady(faulty, serving("other", VOTERS))).isEqualTo(ready);
        assertThat(isReady(faulty)).isFalse();
    }

    @Test
    void aGroupThatAcceptsNoCommandYetServesOnNoMember() {
        ReplicaCheck waiting =
                new ReplicaCheck(status("g", "follower", "n2", 6), true, false, VOTERS, answers("serves"), false);

        assertThat(isReady(waiting)).isFalse();
        assertThat(isReady(waiting, serving("other", VOTERS))).isTrue();
    }

    @Test
    void aGroupOfOneDoesNotKeepAnIsolatedNodeReady() {
        assertThat(isReady(faulty(status("g", "pre-candidate", null, 8), ""), serving("own", List.of("n1"))))
                .isFalse();
    }

    @Test
    void aRelayDoesNotHelpCallersThatReadTheLocalState() {
        Status cut = status("g", "pre-candidate", null, 8);

        assertThat(isReady(new ReplicaCheck(cut, true, false, VOTERS, answers("serves"), false)))
                .isTrue();
        assertThat(isReady(new ReplicaCheck(cut, true, false, VOTERS, answers("serves"), true)))
                .isFalse();
    }

    @Test
    void aNodeWhoseOnlyShardHasStoppedEverywhereStillRoutesToTheOthers() {
        services = List.of(new ReadyRule.Service("s", 2, Set.of("s-0"), Set.of(), false, false));

        assertThat(isReady(faulty(status("s-0", "stopped", null, 0), "down down")))
                .isTrue();
        assertThat(isReady(faulty(status("s-0", "pre-candidate", null, 8), ""))).isFalse();
    }

    @Test
    void aServiceThatCannotServeIsIgnoredWhileItWaitsForItsInitialMembers() {
        services = List.of(new ReadyRule.Service("s", 2, Set.of("s-placement"), Set.of(), true, false));
        ReplicaCheck waiting = faulty(status("s-placement", "founding", null, 0), "");

        assertThat(isReady(waiting)).isFalse();
        assertThat(isReady(waiting, serving("other", VOTERS))).isTrue();
        assertThat(isReady(serving("s-placement", VOTERS), serving("other", VOTERS)))
                .isFalse();
    }

    @Test
    void aServiceThatIsNotCreatedYetIsIgnoredOnlyBesideAGroupThatServes() {
        services = List.of(new ReadyRule.Service("s", 2, Set.of("s-placement"), Set.of(), true, true));

        assertThat(isReady(serving("s-placement", VOTERS))).isFalse();
        assertThat(isReady(serving("s-placement", VOTERS), serving("other", VOTERS)))
                .isTrue();
    }

    private boolean isReady(ReplicaCheck... checks) {
        return ReadyRule.isReady(
                Stream.of(checks).map(check -> ReadyRule.judge(check, services)).toList(), services);
    }

    private static ReplicaCheck serving(String group, List<String> voters) {
        return new ReplicaCheck(status(group, "leader", "n1", 8), true, true, voters, Map.of(), false);
    }

    private static ReplicaCheck faulty(Status status, String answers) {
        return new ReplicaCheck(status, false, false, VOTERS, answers(answers), false);
    }

    private static Map<String, MemberProbe> answers(String words) {
        Map<String, MemberProbe> answers = new HashMap<>();
        Stream.of(words.split(" ")).filter(word -> !word.isEmpty()).forEach(word -> {
            String leader = word.equals("serves") ? "n2" : VOTERS.contains(word) ? word : "";
            MemberProbe sent = new MemberProbe(1, true, word.equals("serves") || word.equals("elects"), leader);
            answers.put(VOTERS.get(answers.size() + 1), MemberProbe.in(sent.wrapped()));
        });
        return answers;
    }

    private static Status status(String group, String role, String leader, int level) {
        return new Status(
                group, "id", "n1", role, 1, leader, 0, 0, 0, 0, 0, 0, VOTERS, List.of(), List.of(), null, Map.of(),
                null, level, 0, 0, 0, 0);
    }
}
