package io.murmuration.benchmarks.rules;

import io.murmuration.core.client.Client;
import io.murmuration.core.client.ClientSettings;
import io.murmuration.core.client.Effect;
import io.murmuration.core.client.Request;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the Gateway's core with 256 requests in flight: each round completes 32 and submits 32 more. The leader
 * replies immediately, at only the cost of creating the message. One operation is one command or one linearizable read.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
public class ClientBenchmark {
    private static final int OPEN = 256;
    private static final int TOGETHER = 32;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Encoded command = new Encoded(1, "C", new byte[64]);
    private final Reply reply = new Reply.Replied(new Encoded(1, "R", new byte[9]));
    private final ArrayDeque<ClientRpc> sent = new ArrayDeque<>();
    private final ArrayDeque<Effect.Query> queries = new ArrayDeque<>();
    private Client client = client();
    private long number;
    private long now;
    private long answered;

    /** Called by JMH. */
    public ClientBenchmark() {}

    private static Client client() {
        Duration electionTimeout = Duration.ofMillis(500);
        return new Client(
                new ClientSettings("bank", "n1", List.of("n1", "n2", "n3"), electionTimeout, 1 << 24), new Random(7));
    }

    /** Opens a session and submits requests until 256 are in flight. */
    @Setup
    public void prepare() {
        sent.clear();
        queries.clear();
        client = client();
        perform(client.up(false, now));
        perform(client.leaderIs(1, "n2", now));
        for (int i = 0; i < OPEN / TOGETHER; i++) {
            askSome();
            if (sent.peek() instanceof ClientRpc.Open open) {
                sent.clear();
                perform(client.received("n2", new ClientRpc.Opened(open.gatewayId(), 40), now));
            }
        }
    }

    /** {@return the number of replies, so that nothing is optimized away} */
    @Benchmark
    @OperationsPerInvocation(TOGETHER)
    public long ask() {
        ClientRpc.Propose propose = (ClientRpc.Propose) sent.remove();
        List<Outcome> outcomes = new ArrayList<>(propose.proposals().size());
        for (ClientRpc.Proposal each : propose.proposals()) {
            outcomes.add(new Outcome(each.sequence(), each.sequence(), reply));
        }
        perform(client.received("n2", new ClientRpc.Outcomes(propose.gatewayId(), propose.session(), outcomes), now));
        askSome();
        return answered;
    }

    private void askSome() {
        now += 1_000;
        for (int i = 0; i < TOGETHER; i++) {
            perform(client.ask(new Request(++number, now, now + TIMEOUT_NANOS), command, now));
            wake();
        }
        perform(client.flush(now));
        wake();
    }

    /** {@return the number of replies, so that nothing is optimized away} */
    @Benchmark
    @OperationsPerInvocation(TOGETHER)
    public long read() {
        for (int i = 0; i < TOGETHER; i++) {
            perform(client.read(new Request(++number, now, now + TIMEOUT_NANOS), now));
            wake();
        }
        perform(client.flush(now));
        wake();
        ClientRpc.ReadIndex asked = (ClientRpc.ReadIndex) sent.removeLast();
        perform(client.received("n2", new ClientRpc.ReadReady(asked.gatewayId(), asked.id(), 17), now));
        wake();
        perform(client.readsDone(queries.remove().handedOver()));
        wake();
        return answered;
    }

    /** Queries the next deadline, as the actor does after each message. */
    private void wake() {
        if (client.wakeAt() - now < 0) {
            throw new IllegalStateException("A deadline passed although the clock did not advance.");
        }
    }

    private void perform(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send send) {
                sent.add(send.rpc());
            } else if (effect instanceof Effect.Query query) {
                queries.add(query);
            } else if (effect instanceof Effect.Answer) {
                answered++;
            } else if (effect instanceof Effect.Fail fail) {
                throw new IllegalStateException("Unexpected failure: " + fail);
            }
        }
    }
}
