package io.murmuration.actor.driver;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.client.Client;
import io.murmuration.core.client.ClientSettings;
import io.murmuration.core.client.Effect;
import io.murmuration.core.client.Request;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Relayed;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Rpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * The {@link ClientDriver}s of five members and the outside client c, on links that can be cut, in virtual time. The
 * leader accepts every request, and a member answers queries while it is connected to the leader.
 */
final class GatewayNetwork {
    static final long T = 1_000_000_000;
    static final List<String> MEMBERS = List.of("n1", "n2", "n3", "n4", "n5");

    private static final UUID GROUP = new UUID(1, 1);
    private static final Encoded VALUE = new Encoded(7, "v", new byte[1]);

    record Sent(String from, String to, Rpc body) {}

    private record Event(long at, long number, Runnable action) {}

    /** Links, each as its sender and its receiver. */
    final Set<List<String>> cut = new HashSet<>();
    /** The nodes that ignore route probes. */
    final Set<String> old = new HashSet<>();

    final List<Sent> sent = new ArrayList<>();

    private final Map<String, Node> nodes = new TreeMap<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private long now;
    private long numbers;
    private long term;
    private String leader = "";

    GatewayNetwork() {
        MEMBERS.forEach(name -> node(name).driver.replicaUp(GROUP));
        node("c").driver.receive(new GatewayMessage.GroupIs(GROUP));
    }

    Node node(String name) {
        return nodes.computeIfAbsent(name, Node::new);
    }

    void cutBothWays(String one, String... others) {
        for (String other : others) {
            cut.addAll(List.of(List.of(one, other), List.of(other, one)));
        }
    }

    boolean linked(String one, String other) {
        return !cut.contains(List.of(one, other)) && !cut.contains(List.of(other, one));
    }

    /** The members that do not hear the new leader stay in their term, without a leader. */
    void elect(String name) {
        leader = name;
        term++;
        for (String member : MEMBERS) {
            boolean hears = !cut.contains(List.of(name, member));
            node(member).driver.receive(new GatewayMessage.LeaderIs(hears ? term : term - 1, hears ? name : null));
        }
    }

    void run(long nanos) {
        long end = now + nanos;
        while (!events.isEmpty() && events.element().at() <= end) {
            step();
        }
        now = end;
    }

    private void step() {
        Event next = events.remove();
        now = Math.max(now, next.at());
        next.action().run();
    }

    void at(long time, Runnable action) {
        events.add(new Event(time, ++numbers, action));
    }

    final class Node implements ClientDriver.Host {
        final Client core;
        final ClientDriver driver;
        final List<Effect.Fail> failures = new ArrayList<>();

        private final String name;
        private final Map<Long, Boolean> answered = new TreeMap<>();
        private long timer;

        private Node(String name) {
            this.name = name;
            core = new Client(
                    new ClientSettings("g", name, MEMBERS, Duration.ofNanos(T), 1 << 20), new Random(name.hashCode()));
            driver = new ClientDriver("g", name, core, this);
        }

        Request request(long timeout) {
            return new Request(++numbers, now, now + timeout);
        }

        /** Runs until a command has ended, and returns whether it was answered. */
        boolean asks(long timeout) {
            Request request = request(timeout);
            return awaits(request, core.ask(request, VALUE, now));
        }

        boolean queries(long timeout) {
            Request request = request(timeout);
            return awaits(request, core.query(request, VALUE, now));
        }

        private boolean awaits(Request request, List<Effect> effects) {
            driver.perform(effects);
            driver.updateTimer();
            while (!answered.containsKey(request.number())) {
                step();
            }
            return Objects.requireNonNull(answered.get(request.number()));
        }

        @Override
        public void send(Endpoint endpoint, String to, Wire wire) {
            sent.add(new Sent(name, to, wire.body()));
            if (!cut.contains(List.of(name, to))) {
                at(now + T / 1_000, () -> node(to).receive(endpoint, wire));
            }
        }

        private void receive(Endpoint endpoint, Wire wire) {
            if (endpoint == Endpoint.LOG) {
                toLog(wire);
            } else if (wire.body() instanceof ClientRpc.Query query) {
                if (linked(name, leader)) {
                    reply(wire, new ClientRpc.Answer(query.gatewayId(), query.id(), 1, Reply.Replied.VOID));
                }
            } else if (!old.contains(name)) {
                driver.receive(wire);
            }
        }

        @Override
        public void toLog(Wire wire) {
            ClientRpc request = (ClientRpc) Relayed.unwrap(wire.body());
            reply(wire, name.equals(leader) ? accept(request) : refuse(request));
        }

        private static ClientRpc accept(ClientRpc request) {
            UUID id = request.gatewayId();
            if (request instanceof ClientRpc.Propose propose) {
                long sequence = propose.proposals().get(0).sequence();
                return new ClientRpc.Outcomes(id, 1, List.of(new ClientRpc.Outcome(sequence, 1, Reply.Replied.VOID)));
            }
            return request instanceof ClientRpc.ReadIndex read
                    ? new ClientRpc.ReadReady(id, read.id(), 1)
                    : new ClientRpc.Opened(id, 1);
        }

        private ClientRpc refuse(ClientRpc request) {
            UUID id = request.gatewayId();
            if (request instanceof ClientRpc.Propose propose) {
                List<Long> sequences = List.of(propose.proposals().get(0).sequence());
                return new ClientRpc.Refused(id, propose.batch(), sequences, Refusal.NOT_LEADER, leader, true);
            }
            return request instanceof ClientRpc.Open open
                    ? new ClientRpc.Refused(id, open.batch(), List.of(), Refusal.NOT_LEADER, leader, true)
                    : new ClientRpc.ReadRefused(id, ((ClientRpc.ReadIndex) request).id(), Refusal.NOT_LEADER, leader);
        }

        private void reply(Wire request, ClientRpc reply) {
            Rpc body = request.body() instanceof Relayed relayed ? new Relayed(relayed.wayBack(), reply) : reply;
            send(Endpoint.GATEWAY, request.from().node(), new Wire(GROUP, new Peer(name, GROUP), body));
        }

        @Override
        public long nanos() {
            return now;
        }

        @Override
        public void startTimer(long deadline) {
            long started = ++timer;
            at(deadline, () -> {
                if (timer == started) {
                    driver.receive(new GatewayMessage.Wake());
                }
            });
        }

        @Override
        public Logger log() {
            return NOPLogger.NOP_LOGGER;
        }

        @Override
        public void flushSoon() {
            at(now, () -> driver.receive(new GatewayMessage.Flush()));
        }

        @Override
        public void answer(Effect.Answer answer) {
            answered.put(answer.number(), true);
        }

        @Override
        public void queryAnswer(Effect.QueryAnswer answer) {
            answered.put(answer.number(), true);
        }

        @Override
        public void settled(Effect.Settled settled) {
            answered.put(settled.number(), true);
        }

        @Override
        public void fail(Effect.Fail fail) {
            failures.add(fail);
            answered.put(fail.number(), false);
        }

        /** The replica never applies the index. */
        @Override
        public void read(Effect.Query reads) {}
    }
}
