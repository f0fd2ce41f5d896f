package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Payload;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Keys;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.placement.ServiceIdentity;
import io.murmuration.testkit.StateMachineTestKit;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The sample of the guide to partitions, in a sharded test kit and through deployments. */
final class PartitionedUsersTest {
    // sample users begins
    record User(String mail) {}

    record Register(String tenant, String name, String mail) implements Command<Void> {
        Register {
            if (!Keys.isValid(tenant) || tenant.contains("/") || !Keys.isValid(name) || !Keys.isValid(mail)) {
                throw new IllegalArgumentException("Give a tenant without a slash, a name and an address.");
            }
        }

        String key() {
            return tenant + "/" + name;
        }
    }

    record UsersOf(String tenant, Optional<String> next) implements Query<RowPage<User>> {}

    static final Index<User, String> BY_MAIL =
            Index.of("mail", User.class, User::mail).perPartition();

    static StateMachine<Entities<User>> machine() {
        return Entities.startingFrom(new User(""), Register.class, Register::key)
                .partitionedAt('/')
                .index(BY_MAIL)
                .onRows(Register.class, (user, rows, register, meta) -> {
                    RowPage<User> holders =
                            rows.page(BY_MAIL.is(register.mail()).in(register.tenant()));
                    return holders.entries().isEmpty()
                            ? Applied.of(new User(register.mail()))
                            : Applied.rejected(user, "The address is taken.");
                })
                .pagingRows(
                        UsersOf.class,
                        query -> BY_MAIL.all().in(query.tenant()).continuingAt(query.next()),
                        (page, query) -> page)
                .build();
    }
    // sample users ends

    record Invite(String team, Register user) implements Command<Void> {}

    record Mail() {}

    record Outcomes(String team) implements Query<String> {}

    private static final ShardSettings SIZE = ShardSettings.ofShards(7);

    private static EntityBuilder<User> unchecked() {
        return Entities.startingFrom(new User(""), Register.class, Register::key)
                .on(Register.class, (user, register, meta) -> Applied.of(new User(register.mail())));
    }

    private static ShardedGroup<Entities<User>> service(EntityBuilder<User> users) {
        return ShardedGroup.of("users", users.build(), SIZE);
    }

    @Test
    void aValueIsUniquePerPartitionWithAnyNumberOfShards() {
        for (int shards : List.of(1, 7)) {
            var kit = StateMachineTestKit.of(ShardedGroup.of("users", machine(), ShardSettings.ofShards(shards)));
            for (String tenant : List.of("acme2", "acme")) {
                kit = kit.when(new Register(tenant, "ann", "a@x"), then -> then.thenSucceeded());
                for (String name : List.of("bob", "cy", "di")) {
                    kit = kit.when(
                            new Register(tenant, name, "a@x"), then -> then.thenRejected("The address is taken."));
                }
                assertThat(kit.answer(new UsersOf(tenant, Optional.empty())).entries())
                        .extracting(RowPage.Entry::entity)
                        .containsExactly(tenant + "/ann");
            }
        }
    }

    @Test
    void requestsAndAnswersOfAllKindsFollowTheirPartitions() {
        Index<String, String> outcome =
                Index.<String, String>of("outcome", String.class, text -> text).perPartition();
        var teams = Entities.startingFrom("", Invite.class, Invite::team)
                .index(outcome)
                .on(Invite.class, (team, invite, meta) -> Applied.of("sent ").request("k", invite.user()))
                .onAnswer(Register.class, (team, rows, register, answer, meta) -> Applied.of(team + answer.accepted()))
                .answeringRows(
                        Outcomes.class,
                        Outcomes::team,
                        (team, rows, query) ->
                                rows.page(outcome.all().in("acme")).values().toString());
        var service = service(unchecked().kind("teams", teams).partitionedAt('/'));
        var kit = StateMachineTestKit.of(service)
                .given(new Invite("acme/red", new Register("zeta", "ann", "a@x")))
                .deliverAll();
        assertThat(service.shardOf("zeta")).isNotEqualTo(service.shardOf("acme"));
        assertThat(kit.states().get(service.shardOf("zeta")).find("zeta/ann")).isPresent();
        assertThat(kit.answer(new Outcomes("acme"))).isEqualTo("[sent true]");
    }

    @Test
    void theRuleIsPartOfTheGroupNamesAndTheIdentity() {
        assertThat(service(unchecked().partitionedAt('/')).groupName(3)).isEqualTo("users-3-of-7-p2f");
        assertThat(Partitions.ofGroup("users-3-of-7-p3a")).isEqualTo(Partitions.at(':'));
        assertThat(Partitions.ofGroup("users-p3a-3-of-7")).isEqualTo(Partitions.NONE);
        assertThat(ServiceIdentity.of(7, 3, Partitions.NONE)).isEqualTo(new ServiceIdentity(7, 3, 1));
        assertThat(ServiceIdentity.of(7, 3, Partitions.at('/'))).isEqualTo(new ServiceIdentity(7, 3, 47_001));
    }

    @Test
    void aServiceThatCouldSplitAPartitionOrACallIsRefused() {
        assertThatThrownBy(() -> service(unchecked().calling(Register.class)))
                .hasMessageContaining("Add .partitionedAt");
        assertThatThrownBy(() -> ShardedGroup.of(
                        "users", unchecked().calling(Register.class).build(), Register.class, Register::tenant, SIZE))
                .hasMessageContaining("has calls");
        assertThatThrownBy(() -> ShardedGroup.of("users", machine(), Register.class, Register::name, SIZE))
                .hasMessageContaining("a key function of its own");
        assertThatThrownBy(() -> service(unchecked())
                        .withMachine(unchecked().partitionedAt('/').build()))
                .hasMessageContaining("has no partitions");
        assertThatThrownBy(() -> ShardedGroup.of("x".repeat(47), machine(), ShardSettings.ofShards(10_000)))
                .hasMessageContaining("up to 46");
    }

    @Test
    void aGroupRebuildsItsIndexWhenItAdoptsChangesOrDropsTheRule() {
        Index<User, String> global = Index.of("mail", User.class, User::mail);
        LoneLeader leader = new LoneLeader(unchecked().index(global).build());
        List.of("eu:acme", "eu:zeta", "us:acme")
                .forEach(tenant -> leader.ask(null, new Register(tenant, "ann", "a@x")));
        assertRebuilds(leader, machine(), BY_MAIL.is("a@x").in("eu:acme"), 1);
        assertThat(leader.machine.appliedState().schema().kinds().storedIndex("mail"))
                .isEqualTo("mail+2f");
        assertRebuilds(
                leader,
                unchecked().partitionedAt(':').index(BY_MAIL).build(),
                BY_MAIL.is("a@x").in("eu"),
                2);
        assertRebuilds(leader, unchecked().index(global).build(), global.is("a@x"), 3);
    }

    private static void assertRebuilds(LoneLeader leader, StateMachine<?> release, RowRange<User> range, int count) {
        leader.restart(release);
        assertThatThrownBy(() -> ((Entities<?>) leader.machine.state()).rows(range))
                .hasMessageContaining("not built");
        for (int round = 0; round < 3; round++) {
            var report = leader.machine
                    .appliedState()
                    .schema()
                    .report(leader.machine.applied().index(), false, "");
            leader.receive(LoneLeader.SECOND, report);
            leader.receive(LoneLeader.THIRD, report);
            leader.pass(1);
        }
        assertThat(((Entities<?>) leader.machine.state()).rows(range).entries()).hasSize(count);
    }

    @Test
    void theResultOfAnEffectStaysInItsPartitionButASentCommandNeedNot() {
        var teams = Entities.startingFrom("", Invite.class, Invite::team)
                .on(
                        Invite.class,
                        (team, invite, meta) ->
                                Applied.of(team).emit("mail", new Mail()).emit("sent", invite.user()));
        var machine = unchecked()
                .kind("teams", teams)
                .emitting(Mail.class)
                .emitting(Register.class)
                .partitionedAt('/')
                .build();
        Register own = new Register("acme", "ann", "a@x");
        Register foreign = new Register("zeta", "ann", "a@x");

        var kit = StateMachineTestKit.of(machine).given(new Invite("acme/red", foreign));
        assertThatThrownBy(() -> kit.whenDelivered("mail", foreign)).hasMessageContaining("another partition");
        kit.whenDelivered("mail", own).thenSucceeded();
        kit.whenDelivered("sent", foreign).thenSucceeded();

        for (boolean onDisk : List.of(false, true)) {
            LoneLeader leader = new LoneLeader(machine, onDisk);
            leader.ask(null, new Invite("acme/red", foreign));
            var id = leader.machine
                    .appliedState()
                    .managed()
                    .effects
                    .first("mail")
                    .id();
            assertThat(leader.commit(new Payload.EffectCompleted("mail", id, leader.codec.encode(foreign))))
                    .isInstanceOf(Payload.NoOp.class);
            leader.commit(new Payload.EffectCompleted("mail", id, leader.codec.encode(own)));
            assertThat(((Entities<?>) leader.machine.state()).find(own.key())).isPresent();
        }
    }
}
