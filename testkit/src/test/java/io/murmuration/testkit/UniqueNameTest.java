package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Answer;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import org.junit.jupiter.api.Test;

final class UniqueNameTest {
    // sample unique begins
    record Name(String owner) {
        Applied<Name, Void> claim(Claim claim, Meta meta) {
            return claim.user().equals(owner) || owner.isEmpty()
                    ? Applied.of(new Name(claim.user()))
                    : Applied.rejected(this, "This name is taken.");
        }
    }

    record User(String name, boolean pending) {
        Applied<User, Void> register(Register register, Meta meta) {
            if (pending) {
                return Applied.rejected(this, "Another registration has not ended yet.");
            }
            return Applied.of(new User(name, true))
                    .request(register.user(), new Claim(register.name(), register.user()));
        }

        Applied<User, Void> claimed(Rows rows, Claim claim, Answer<Void> answer, Meta meta) {
            return Applied.of(new User(answer.accepted() ? claim.name() : name, false));
        }
    }

    record Register(String user, String name) implements Command<Void> {}

    record Claim(String name, String user) implements Command<Void> {}

    static StateMachine<Entities<User>> machine() {
        var names =
                Entities.startingFrom(new Name(""), Claim.class, Claim::name).on(Claim.class, Name::claim);
        return Entities.startingFrom(new User("", false), Register.class, Register::user)
                .on(Register.class, User::register)
                .onAnswer(Claim.class, User::claimed)
                .kind("names", names)
                .rejectingOnException()
                .build();
    }
    // sample unique ends

    @Test
    void onlyOneOfSeveralUsersGetsAName() {
        var kit = StateMachineTestKit.of(ShardedGroup.of("users", machine(), ShardSettings.ofShards(4)))
                .given(new Register("1", "ann"), new Register("2", "ann"), new Register("3", "ann"))
                .deliverAll();
        assertThat(kit.states())
                .flatMap(shard -> shard.page(KeyRange.all()).entries())
                .map(Page.Entry::entity)
                .containsExactlyInAnyOrder(new User("ann", false), new User("", false), new User("", false));
    }
}
