package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.members;
import static io.murmuration.core.log.Logs.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.OrderId;
import io.murmuration.core.model.Payload.MembersSet;
import io.murmuration.core.model.admin.AdminRequest.AddMembers;
import io.murmuration.core.model.admin.AdminRequest.RemoveMembers;
import io.murmuration.core.model.admin.AdminRequest.TransferLeadership;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.admin.AdminResponse.Completed;
import io.murmuration.core.model.admin.AdminResponse.InProgress;
import io.murmuration.core.model.admin.Ticket;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An admin request takes effect once and only the current leader decides it, despite duplicates and leader changes. */
class LogAdminRequestsTest {
    private static final Members THREE = members("a", "b", "l");
    private static final RemoveMembers REMOVE_B = new RemoveMembers(List.of("b"));
    private static final OrderId SEVENTH = new OrderId(Logs.GATEWAY_ID, 7);

    private static Control copy(long id, Ticket ticket) {
        return new Control(Logs.GATEWAY_ID, id, REMOVE_B, 1_000, ticket);
    }

    /** One earlier leader completed "remove b" and another "add b". Then a copy of the first request arrives. */
    @Test
    void requestWithoutACurrentTicketStartsNoChange() {
        ChangeRig rig = ChangeRig.leading(THREE);

        for (int i = 0; i < 2; i++) {
            rig.perform(rig.log.control(Logs.GATEWAY, copy(7, null), rig.moment()));
            rig.perform(rig.log.control(Logs.GATEWAY, copy(7, new Ticket(4, 1)), rig.moment()));
        }

        assertThat(rig.responses()).hasSize(4).containsOnly(new AdminResponse.TicketIssued(new Ticket(5, 1)));
        assertThat(rig.history()).isEmpty();
    }

    @Test
    void evictedRequestNeedsANewTicket() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.perform(rig.log.control(Logs.GATEWAY, copy(7, null), rig.moment()));
        for (int id = 100; id < 100 + AdminRequestDeduplicator.ADMIN_REQUESTS_MAX; id++) {
            rig.perform(rig.log.control(Logs.GATEWAY, copy(id, null), rig.moment()));
        }

        rig.effects.clear();
        rig.perform(rig.log.control(Logs.GATEWAY, copy(7, new Ticket(5, 1)), rig.moment()));

        assertThat(rig.responses())
                .containsExactly(new AdminResponse.TicketIssued(
                        new Ticket(5, AdminRequestDeduplicator.ADMIN_REQUESTS_MAX + 2L)));
        assertThat(rig.history()).isEmpty();
    }

    @Test
    void configurationEntriesRecordTheIdOfTheirRequest() {
        ChangeRig rig = ChangeRig.leading(THREE);

        rig.repeats(7, REMOVE_B);
        Members joint = rig.log.members().inForce();
        rig.acks("a");
        Members last = rig.log.members().inForce();

        assertThat(joint.joint()).isTrue();
        assertThat(joint.orders()).containsExactly(SEVENTH);
        assertThat(last.joint()).isFalse();
        assertThat(last.orders()).containsExactly(SEVENTH);
    }

    /** Its reply was lost with its leader, and another client has since requested the opposite. */
    @Test
    void changeThatAnEarlierLeaderCompletedIsNotRepeated() {
        Members undone = THREE.noting(List.of(SEVENTH, new OrderId(Logs.GATEWAY_ID, 8)));
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, ChangeRig.left(undone));
        rig.acks("a");

        AdminResponse response = rig.repeats(7, REMOVE_B);

        assertThat(response).isEqualTo(new Completed(THREE));
        assertThat(rig.inForce()).isEqualTo(THREE);
        assertThat(rig.history()).hasSize(1);
    }

    /** Node a led and committed a record of the transfer request. Leadership has moved again since. */
    @Test
    void transferThatAnEarlierLeaderCompletedIsNotRepeated() {
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, ChangeRig.left(THREE.noting(List.of(SEVENTH))));
        rig.acks("a");
        rig.effects.clear();

        AdminResponse response = rig.repeats(7, new TransferLeadership("a"));

        assertThat(Logs.all(rig.effects, Effect.HandOver.class)).isEmpty();
        assertThat(response).isEqualTo(new Completed(THREE));
    }

    @Test
    void retryOfACompletedRequestIsNotDeclinedDuringAnotherChange() {
        ChangeRig rig = ChangeRig.fresh(
                Logs.settings(), THREE, ChangeRig.left(members("a", "l").noting(List.of(SEVENTH))));
        rig.acks("a");
        rig.repeats(8, new AddMembers(List.of("c")));
        rig.met(peer("c"));

        AdminResponse whileAnEntryIsOnItsWay = rig.repeats(7, REMOVE_B);
        rig.acks("a");
        AdminResponse whileOneCatchesUp = rig.repeats(7, REMOVE_B);

        assertThat(whileAnEntryIsOnItsWay).isInstanceOf(InProgress.class);
        assertThat(whileOneCatchesUp).isInstanceOf(Completed.class);
    }

    @Test
    void changeThatAnEarlierLeaderBeganCompletesWithTheFinalConfiguration() {
        Members joint = THREE.noting(List.of(SEVENTH)).then(members("a", "l").voters(), THREE.voters(), List.of());
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, ChangeRig.left(joint));
        rig.acks("a");

        AdminResponse early = rig.repeats(7, REMOVE_B);
        rig.acks("a");
        AdminResponse late = rig.repeats(7, REMOVE_B);

        assertThat(early).isInstanceOf(InProgress.class);
        assertThat(late).isEqualTo(new Completed(members("a", "l")));
        assertThat(rig.history()).hasSize(2);
    }

    @Test
    void truncatingAConfigurationEntryForgetsItsRequestId() {
        ReplicatedLog log = Logs.closed("l", THREE, List.of());
        log.fence(4, 1, 0);
        Entry named = new Entry(Logs.id(1, 4), 0, new MembersSet(THREE.noting(List.of(SEVENTH))));
        log.receive(peer("a"), Logs.append(4, 1, Logs.id(0, 0), List.of(named), 0), 0);
        boolean before = log.members().inForce().orders().contains(SEVENTH);
        log.fence(5, 2, 0);
        log.receive(peer("b"), Logs.append(5, 1, Logs.id(0, 0), Logs.entries(1, 5), 0), 0);

        assertThat(before).isTrue();
        assertThat(log.members().inForce().orders()).isEmpty();
    }

    /** A partitioned leader's knowledge may be stale. */
    @Test
    void requestThatChangesNothingCompletesOnlyAfterACommit() {
        ChangeRig rig = ChangeRig.leading(THREE);

        rig.repeats(7, new AddMembers(List.of("a")));
        AdminResponse again = rig.repeats(7, new AddMembers(List.of("a")));
        rig.acks("b");

        assertThat(again).isInstanceOf(InProgress.class);
        assertThat(rig.responses()).endsWith(new Completed(THREE));
    }

    @Test
    void requestThatJoinsAChangeLateIsRecordedInAnExtraEntry() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.repeats(7, REMOVE_B);
        rig.acks("a");

        rig.repeats(8, REMOVE_B);
        rig.acks("a");
        List<AdminResponse> early = rig.responses();
        rig.acks("a");

        assertThat(early).noneMatch(Completed.class::isInstance);
        assertThat(rig.responses()).endsWith(new Completed(members("a", "l")), new Completed(members("a", "l")));
        assertThat(rig.log.members().inForce().orders()).containsExactly(SEVENTH, new OrderId(Logs.GATEWAY_ID, 8));
    }

    @Test
    void configurationKeepsOnlyTheMostRecentRequestIds() {
        Members members = THREE;
        for (int id = 1; id <= Members.ORDERS_MAX + 2; id++) {
            members = members.noting(List.of(new OrderId(Logs.GATEWAY_ID, id)));
        }
        members = members.noting(List.of(new OrderId(Logs.GATEWAY_ID, 3)));

        assertThat(members.orders())
                .hasSize(Members.ORDERS_MAX)
                .startsWith(new OrderId(Logs.GATEWAY_ID, 4))
                .endsWith(new OrderId(Logs.GATEWAY_ID, 3));
    }
}
