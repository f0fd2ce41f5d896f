package io.murmuration.examples.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.examples.locks.Locks.Acquire;
import io.murmuration.examples.locks.Locks.Expire;
import io.murmuration.examples.locks.Locks.Holder;
import io.murmuration.examples.locks.Locks.Lease;
import io.murmuration.examples.locks.Locks.Places;
import io.murmuration.examples.locks.Locks.Release;
import io.murmuration.examples.locks.Locks.Renew;
import io.murmuration.examples.locks.Locks.Status;
import io.murmuration.examples.locks.Locks.Ticket;
import io.murmuration.examples.locks.Locks.Turn;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Meta;
import io.murmuration.testkit.StateMachineTestKit;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

final class LocksTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final StateMachineTestKit<Locks> empty = StateMachineTestKit.of(Locks.machine());
    private final StateMachineTestKit.Then<Locks, Long> ann = empty.when(new Acquire("door", "ann", TTL));
    private final StateMachineTestKit.Then<Locks, Long> bob =
            ann.and().when(new Acquire("door", "bob", TTL.multipliedBy(2)));
    private final StateMachineTestKit.Then<Locks, Long> cy = bob.and().when(new Acquire("door", "cy", TTL));
    private final StateMachineTestKit<Locks> line = cy.and();

    private static Status statusOf(StateMachineTestKit<Locks> kit, long token) {
        return kit.whenAsked(new Turn("door", token)).answer().status();
    }

    @Test
    void grantsTheLockInOrderOfArrivalWithGrowingTokens() {
        assertThat(bob.reply()).isStrictlyBetween(ann.reply(), cy.reply());
        assertThat(statusOf(line, ann.reply())).isEqualTo(Status.HELD);
        assertThat(statusOf(line, bob.reply())).isEqualTo(Status.WAITING);

        StateMachineTestKit<Locks> next = line.given(new Release("door", ann.reply()));

        assertThat(statusOf(next, ann.reply())).isEqualTo(Status.ENDED);
        assertThat(statusOf(next, cy.reply())).isEqualTo(Status.WAITING);
        next.whenAsked(new Holder("door")).thenAnswer(Optional.of(new Lease(bob.reply(), "bob", TTL.multipliedBy(2))));
    }

    @Test
    void anOwnerThatGivesUpWaitingFindsItsTokenAndLeavesTheLine() {
        Places places = new Places("door", "cy");
        line.whenAsked(places).thenAnswer(List.of(new Lease(cy.reply(), "cy", TTL)));
        line.given(new Release("door", cy.reply())).whenAsked(places).thenAnswer(List.of());
    }

    @Test
    void aLeaseRunsFromItsGrantOrItsLastRenewal() {
        line.whenTimePasses(Duration.ofSeconds(9))
                .and()
                .when(new Renew("door", ann.reply()))
                .thenTimer("door", TTL, new Expire("door", ann.reply()))
                .and()
                .whenTimePasses(TTL)
                .thenFired(new Expire("door", ann.reply()))
                .thenTimer("door", TTL.multipliedBy(2), new Expire("door", bob.reply()));
    }

    @Test
    void othersWhoJoinOrLeaveTheLineDoNotExtendTheLease() {
        line.whenTimePasses(Duration.ofSeconds(4))
                .and()
                .given(new Acquire("door", "dee", TTL))
                .when(new Release("door", bob.reply()))
                .thenTimer("door", Duration.ofSeconds(6), new Expire("door", ann.reply()))
                .and()
                .when(new Release("door", ann.reply()))
                .thenTimer("door", TTL, new Expire("door", cy.reply()));
    }

    @Test
    void onlyTheHolderRenewsAndAnEndedLeaseChangesNothing() {
        line.when(new Renew("door", bob.reply())).thenRejectedWith(new Ticket(bob.reply(), Status.WAITING));

        var expired = line.whenTimePasses(TTL);
        Ticket ended = new Ticket(ann.reply(), Status.ENDED);
        expired.and().when(new Renew("door", ann.reply())).thenRejectedWith(ended);
        expired.and()
                .when(new Release("door", ann.reply()))
                .thenRejectedWith(ended)
                .thenState(expired.state()::equals);
    }

    @Test
    void aFreeLockLeavesNothingBehindAndItsNextTokenIsHigher() {
        var free = ann.and()
                .when(new Release("door", ann.reply()))
                .thenNoTimer("door")
                .thenState(locks -> locks.lines().isEmpty());

        free.and().whenAsked(new Holder("door")).thenAnswer(Optional.empty());
        assertThat(free.and().when(new Acquire("door", "ann", TTL)).reply()).isGreaterThan(ann.reply());
    }

    @Test
    void rejectsBadNamesAndTimes() {
        String names = "The lock and the owner need names of 1 to 200 characters.";
        empty.when(new Acquire("", "ann", TTL)).thenRejected(names);
        empty.when(new Acquire("door", "x".repeat(201), TTL)).thenRejected(names);
        empty.when(new Acquire("door", "ann", Duration.ofMillis(999)))
                .thenRejected("The ttl is PT0.999S; it must be from 1 s to below an hour.");
        empty.when(new Acquire("door", "ann", Duration.ofHours(1)))
                .thenRejected("The ttl is PT1H; it must be from 1 s to below an hour.");
    }

    @Test
    void rejectsAnOwnerWhenTheLineIsFull() {
        TreePMap<Long, Lease> full = TreePMap.empty();
        for (long token = 1; token <= Locks.LINE_MAX; token++) {
            full = full.plus(token, new Lease(token, "ann", TTL));
        }

        Applied<Locks, ?> result = Locks.machine()
                .apply(
                        new Locks(TreePMap.singleton("door", full)),
                        new Acquire("door", "bob", TTL),
                        new Meta(5_000, 1, Instant.EPOCH, Duration.ZERO));

        assertThat(result.reason()).startsWith("The line of this lock is full");
    }
}
