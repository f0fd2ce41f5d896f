package io.murmuration.actor.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.util.Version;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

class ClusterMemberIndexTest {
    /** A member's value before it has joined the cluster. */
    private static final int NOT_UP = Integer.MAX_VALUE;

    private final ClusterMemberIndex memberIndex = new ClusterMemberIndex();
    private final Member old = member("n3", 9, 3, MemberStatus.up());
    private final Member young = member("n3", 1, NOT_UP, MemberStatus.joining());

    private static Member member(String node, int port, int upNumber, MemberStatus status) {
        Set<String> roles = Set.of("dc-default", "web", ClusterMemberIndex.ROLE + node);
        return new Member(
                new UniqueAddress(address(port), (long) port),
                upNumber,
                status,
                CollectionConverters.asScala(roles).<String>toSet(),
                Version.Zero());
    }

    private static Address address(int port) {
        return new Address("pekko", "murmuration", "127.0.0.1", port);
    }

    @Test
    void knowsANodeByItsRole() {
        memberIndex.seen(old);

        assertThat(ClusterMemberIndex.node(old)).contains("n3");
        assertThat(memberIndex.whereIs("n3")).contains(address(9));
        assertThat(memberIndex.whereIs("n1")).isEmpty();
        assertThat(memberIndex.left("n1")).isEmpty();
    }

    @Test
    void keepsTheOlderOfTwoReachableProcessesInAnyOrderOfEvents() {
        memberIndex.seen(young);
        memberIndex.seen(old);

        assertThat(memberIndex.whereIs("n3")).contains(address(9));
        assertThat(memberIndex.left("n3")).as("both may live").isEmpty();

        memberIndex.seen(young.copyUp(4));

        assertThat(memberIndex.whereIs("n3")).contains(address(9));
    }

    @Test
    void keepsTheFirstOfTwoProcessesThatAreNotUpWhileItIsReachable() {
        Member first = member("n3", 5, NOT_UP, MemberStatus.weaklyUp());
        memberIndex.seen(first);
        memberIndex.seen(young);
        assertThat(memberIndex.whereIs("n3")).contains(address(5));

        memberIndex.reachable(first, false);

        assertThat(memberIndex.whereIs("n3")).contains(address(1));
    }

    @Test
    void prefersTheReachableProcessAndEvictsOnlyItsDeadPredecessor() {
        memberIndex.seen(old);
        memberIndex.reachable(old, false);
        assertThat(memberIndex.whereIs("n3")).contains(address(9));
        assertThat(memberIndex.left("n3")).as("it is nowhere else").isEmpty();

        memberIndex.seen(young);
        assertThat(memberIndex.whereIs("n3")).contains(address(1));
        assertThat(memberIndex.left("n3")).containsExactly(old.uniqueAddress());

        memberIndex.seen(young.copyUp(4));
        memberIndex.reachable(young, false);
        memberIndex.reachable(old, true);
        assertThat(memberIndex.whereIs("n3")).contains(address(9));
        assertThat(memberIndex.left("n3")).as("the younger one stays").isEmpty();
    }

    @Test
    void listsTheAddressesOfAllReachableProcessesOfANode() {
        memberIndex.seen(old);
        assertThat(memberIndex.heardAt("n3")).containsExactly(address(9));

        memberIndex.seen(young);
        assertThat(memberIndex.heardAt("n3")).containsExactlyInAnyOrder(address(9), address(1));

        memberIndex.reachable(old, false);
        assertThat(memberIndex.heardAt("n3")).containsExactly(address(1));
    }

    @Test
    void remembersAnUnreachableEventThatPrecedesTheMemberEvent() {
        memberIndex.reachable(old, false);
        memberIndex.seen(old);
        memberIndex.seen(young);

        assertThat(memberIndex.left("n3")).containsExactly(old.uniqueAddress());
    }

    @Test
    void forgetsRemovedMembersAndDoesNotSwitchToALeavingOne() {
        memberIndex.seen(old);
        memberIndex.seen(young);
        memberIndex.seen(old.copy(MemberStatus.leaving()));
        assertThat(memberIndex.whereIs("n3")).contains(address(1));

        memberIndex.seen(member("n3", 9, 3, MemberStatus.removed()));
        memberIndex.seen(member("n3", 1, NOT_UP, MemberStatus.removed()));

        assertThat(memberIndex.whereIs("n3")).isEmpty();
    }
}
