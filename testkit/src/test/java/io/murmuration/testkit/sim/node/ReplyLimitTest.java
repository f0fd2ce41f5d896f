package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which replies make the leader refuse a caller's command. */
final class ReplyLimitTest {
    private static final int LIMIT = ReplyLimits.REPLY_BYTES_MAX;

    /** Serves as an entity and as a reply. */
    record Jobs(int claims, int bytes) {}

    record Claim(String key, String how, int bytes) implements Command<Jobs> {}

    private static final StateMachine<Entities<Jobs>> FOLDS = Entities.startingFrom(
                    new Jobs(0, 0), Claim.class, Claim::key)
            .calling(Claim.class)
            .onRows(Claim.class, ReplyLimitTest::claim)
            .build();

    private static Applied<Jobs, Jobs> claim(Jobs before, Rows rows, Claim claim, Meta meta) {
        Jobs after = new Jobs(before.claims() + 1, claim.bytes());
        Jobs other = new Jobs(-1, claim.bytes());
        return switch (claim.how()) {
            case "entity" -> Applied.of(after, after);
            case "copy" -> Applied.of(after, new Jobs(after.claims(), after.bytes()));
            case "unchanged" -> Applied.of(before, before);
            case "former" -> Applied.of(after, before);
            case "deleted" -> Applied.of(before, before).delete();
            case "passed on", "dropped" -> {
                rows.call(new Claim("callee", "other", claim.bytes()));
                yield Applied.of(after, claim.how().equals("dropped") ? new Jobs(-1, 0) : other);
            }
            default -> Applied.of(after, other);
        };
    }

    private static LoneLeader leader() {
        LoneLeader leader = new LoneLeader(FOLDS, false);
        leader.codec.measure(value -> value instanceof Jobs jobs ? jobs.bytes() : 0);
        return leader;
    }

    @SuppressWarnings("unchecked") // the state of FOLDS
    private static Optional<Integer> claimsOf(LoneLeader leader, String key) {
        return ((Entities<Jobs>) leader.machine.state()).find(key).map(Jobs::claims);
    }

    @Test
    void aCommandWhoseReplyWouldBeLostChangesNothing() {
        for (String how : List.of("other", "former", "deleted", "passed on")) {
            LoneLeader leader = leader();
            leader.ask(null, new Claim("q", "entity", 2 * LIMIT));

            assertThat(leader.ask("key", new Claim("q", how, 2 * LIMIT)))
                    .as(how)
                    .isInstanceOfSatisfying(Payload.Aborted.class, aborted -> {
                        assertThat(aborted.reply().cause()).isEqualTo(Reply.Aborted.Cause.FOLD_THREW);
                        assertThat(aborted.reply().why()).contains("not applied", "Claim", "more than " + LIMIT);
                    });
            assertThat(claimsOf(leader, "q")).contains(1);
            assertThat(claimsOf(leader, "callee")).isEmpty();
        }
    }

    @Test
    void aReplyThatIsJustTheEntityOrReachesNoCallerRefusesNothing() {
        LoneLeader leader = leader();
        for (String how : List.of("entity", "copy", "unchanged", "dropped")) {
            assertThat(leader.ask(null, new Claim("q", how, 2 * LIMIT))).as(how).isInstanceOf(Payload.Proposed.class);
        }

        assertThat(claimsOf(leader, "q")).contains(3);
        assertThat(claimsOf(leader, "callee")).contains(1);
    }
}
