package io.murmuration.actor.wait;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.WaitQuery;
import io.murmuration.core.model.request.WaitReply;
import io.murmuration.core.wait.Answer;
import io.murmuration.core.wait.Waiter;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Another node's long poll, which gets one reply. Used on the Gateway's thread only. */
final class PollWaiter extends Waiter {
    private static final long UNREAD = -1;

    private final WaitDriver driver;
    private final ClientRpc.Query request;
    private final WaitQuery poll;
    private final Consumer<ClientRpc> client;

    /** The index at which the answer was the one that the client knows. */
    private long unchangedAt = UNREAD;

    private boolean replied;

    PollWaiter(
            WaitDriver driver,
            ClientRpc.Query request,
            WaitQuery poll,
            @Nullable String partition,
            long deadline,
            Consumer<ClientRpc> client) {
        super(poll.query(), deadline, poll.holdMillis() > 0, true, partition);
        this.driver = driver;
        this.request = request;
        this.poll = poll;
        this.client = client;
    }

    @Override
    protected void offer(Answer answer, long index) {
        if (answer instanceof Answer.Value value && value.version().equals(poll.known())) {
            unchangedAt = index;
            if (poll.holdMillis() > 0) {
                return;
            }
            answer(index, new WaitReply.Unchanged());
        } else if (answer instanceof Answer.Value value) {
            answer(index, new WaitReply.Changed(value.version(), value.encoded()));
            driver.spent(poll.holdMillis() > 0 ? WaitDriver.POLL_COST_NANOS : 0);
        } else {
            answer(index, new WaitReply.Failed(((Answer.Failed) answer).why()));
        }
        driver.leave(this);
    }

    @Override
    protected void expire() {
        if (unchangedAt == UNREAD) {
            refuse(false, "No leader confirmed a read in time.");
        } else {
            answer(unchangedAt, new WaitReply.Unchanged());
        }
    }

    @Override
    protected void refuse(boolean overloaded, String why) {
        Refusal refusal = overloaded ? Refusal.OVERLOADED : Refusal.CLOSED;
        reply(new ClientRpc.QueryRefused(
                request.gatewayId(), request.id(), refusal, driver.node() + " reports: " + why));
    }

    private void answer(long index, WaitReply answer) {
        Encoded wrapped = answer.wrapped();
        Reply reply = wrapped.size() <= driver.replyBytesMax()
                ? new Reply.Replied(wrapped)
                : new Reply.Unencodable(String.format(
                        Locale.ROOT,
                        "The encoded query reply has %,d bytes, which exceeds the message limit (%,d); request less"
                                + " data per query.",
                        wrapped.size(),
                        driver.replyBytesMax()));
        reply(new ClientRpc.Answer(request.gatewayId(), request.id(), index, reply));
    }

    private void reply(ClientRpc message) {
        if (!replied) {
            replied = true;
            client.accept(message);
        }
    }
}
