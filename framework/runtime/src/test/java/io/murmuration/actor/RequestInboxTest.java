package io.murmuration.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.actor.GatewayMessage.Asked;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.core.model.Encoded;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

final class RequestInboxTest {
    private static final ActorTestKit KIT = ActorTestKit.create();

    private final TestProbe<GatewayMessage> gateway = KIT.createTestProbe();
    private final RequestInbox inbox = new RequestInbox(gateway.ref()::tell, 1 << 30);
    private final List<Asked> read = new ArrayList<>();

    @AfterAll
    static void shutdown() {
        KIT.shutdownTestKit();
    }

    private static Asked ask(long number) {
        return new GatewayMessage.Ask(new Encoded(0, "", new byte[0]), number, 0, new PendingResult());
    }

    private void gatewayReads() {
        gateway.expectMessageClass(GatewayMessage.Mail.class).inbox().read(read::add);
    }

    @Test
    void notifiesTheGatewayOnceForManyQueuedRequests() {
        List<Asked> asked = List.of(ask(1), ask(2), ask(3));
        asked.forEach(inbox::offer);

        gatewayReads();

        assertThat(read).isEqualTo(asked);
        gateway.expectNoMessage(Duration.ofMillis(50));
        inbox.offer(ask(4));
        gatewayReads();
        assertThat(read).hasSize(4);
    }

    @Test
    void drainsABoundedNumberOfRequestsAtATime() {
        for (int number = 0; number <= RequestInbox.READ_MAX; number++) {
            inbox.offer(ask(number));
        }

        gatewayReads();
        assertThat(read).hasSize(RequestInbox.READ_MAX);
        gatewayReads();
        assertThat(read).hasSize(RequestInbox.READ_MAX + 1);
    }

    @Test
    void keepsARequestWhoseHandlerThrew() {
        Asked first = ask(1);
        inbox.offer(first);
        inbox.offer(ask(2));

        assertThatThrownBy(() -> inbox.read(asked -> {
                    throw new IllegalStateException("Out of order.");
                }))
                .isInstanceOf(IllegalStateException.class);

        inbox.empty(read::add);
        assertThat(read).hasSize(2).first().isSameAs(first);
    }

    @Test
    void losesNoRequestUnderConcurrentCallers() throws InterruptedException {
        int callers = 4;
        int each = 20_000;
        List<Thread> threads = new ArrayList<>();
        for (int caller = 0; caller < callers; caller++) {
            Thread thread = new Thread(() -> {
                for (int number = 0; number < each; number++) {
                    inbox.offer(ask(number));
                }
            });
            thread.start();
            threads.add(thread);
        }

        while (read.size() < callers * each) {
            gatewayReads();
        }

        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(read).doesNotHaveDuplicates().hasSize(callers * each);
    }
}
