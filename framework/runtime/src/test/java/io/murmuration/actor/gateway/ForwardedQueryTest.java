package io.murmuration.actor.gateway;

import static io.murmuration.actor.gateway.GatewayFixture.result;
import static io.murmuration.actor.gateway.GatewayFixture.stateAt;
import static io.murmuration.actor.gateway.GatewayFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.gateway.GatewayFixture.Sum;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Answer;
import io.murmuration.core.model.ClientRpc.Query;
import io.murmuration.core.model.ClientRpc.ReadIndex;
import io.murmuration.core.model.ClientRpc.ReadReady;
import io.murmuration.core.model.ClientRpc.Relayed;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.RouteProbe;
import io.murmuration.data.EntityQuery;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Queries on a voter that cannot answer them in time. */
final class ForwardedQueryTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final long MARK = Long.MAX_VALUE;

    private final GatewayFixture fixture =
            new GatewayFixture(KIT, new GatewayFixture.TextCodec(), Duration.ofMillis(200)).up();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void leaderAnswersThePendingQueryOfALaggingFollower() {
        CompletionStage<Long> sum = fixture.replica.query(new Sum(3));
        confirm(0);

        answer(new Reply.Replied(text("43")));

        assertThat(result(sum)).isEqualTo(43);
    }

    @Test
    void theReplyToAForwardedInternalQueryIsNotDecoded() {
        CompletionStage<byte[]> json =
                fixture.replica.inspect(0, new EntityQuery("", "", "", 10), Duration.ofSeconds(10));
        confirm(0);

        answer(new Reply.Replied(text("{}")));

        assertThat(result(json)).isEqualTo(text("{}").bytes());
    }

    @Test
    void laggingFollowerTakesBackAQueryWhoseReplyCannotBeSent() {
        CompletionStage<Long> sum = fixture.replica.query(new Sum(3));
        confirm(0);
        fixture.machine.expectMessageClass(MachineMessage.Read.class);
        // The read is confirmed, so no repetition of its request follows this mark.
        fixture.logs
                .get("n2")
                .ref()
                .tell(new Wire(null, new Peer("n1", fixture.groupId), new ReadIndex(fixture.groupId, MARK)));
        answer(new Reply.Unencodable("It is too large."));

        confirm(MARK);
        confirm(0);
        fixture.machine.expectMessageClass(MachineMessage.Read.class).reader().accept(stateAt(40L, 17));

        assertThat(result(sum)).isEqualTo(43);
    }

    @Test
    void pendingQueryOfAFollowerThatIsCutOffIsRelayed() {
        CompletionStage<Long> sum = fixture.replica.query(new Sum(3));
        while (true) {
            ClientRpc sent = fixture.told("n3", ClientRpc.class);
            RouteProbe probe = RouteProbe.in(sent);
            if (probe != null) {
                fixture.answer("n3", new RouteProbe(probe.to("n2").path(), 1, probe.sentAt(), 1).wrapped());
            } else if (sent instanceof Relayed relayed && relayed.message() instanceof Query query) {
                Answer answer = new Answer(query.gatewayId(), query.id(), 17, new Reply.Replied(text("43")));
                fixture.answer("n3", new Relayed(relayed.wayBack(), answer));
                break;
            }
        }
        assertThat(result(sum)).isEqualTo(43);
    }

    /** Answers the next request for a read index that has at least this id. */
    private void confirm(long idMin) {
        ReadIndex read;
        do {
            read = fixture.next("n2", ReadIndex.class);
        } while (read.id() < idMin);
        fixture.answer("n2", new ReadReady(read.gatewayId(), read.id(), 17));
    }

    private void answer(Reply reply) {
        while (true) {
            if (fixture.told("n2", ClientRpc.class) instanceof Query query) {
                fixture.answer("n2", new Answer(query.gatewayId(), query.id(), 17, reply));
                return;
            }
        }
    }
}
