package io.murmuration.testkit.sim.node;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.ClientDriver;
import io.murmuration.core.client.Client;
import io.murmuration.core.client.ClientSettings;
import io.murmuration.core.client.Crowd;
import io.murmuration.core.client.Effect;
import io.murmuration.core.client.Failure;
import io.murmuration.core.client.Request;
import io.murmuration.core.model.ClientRpc;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Runs a {@link ClientDriver} for the simulated clients of one node. It outlives the replica. Not thread-safe. */
class SimGateway extends SimActor implements ClientDriver.Host {
    final Client core;
    final ClientDriver driver;
    final SimCodec codec;
    private final SimVerifier verifier;
    private final NavigableMap<Long, SimCall> calls = new TreeMap<>();
    private long lastNumber;
    private boolean closed;

    SimGateway(SimNode node, List<String> members, SimRandom random) {
        super(node, ActorKind.GATEWAY);
        SimGroup group = node.group();
        NodeLimits limits = node.environment().limits();
        ClientSettings settings = new ClientSettings(
                group.name(),
                node.name(),
                members,
                group.electionTimeout(),
                limits.gatewayBytesMax(),
                limits.machine().sessions().idle(),
                new OtherGroups(node));
        this.core = new Client(settings, random);
        this.driver = new ClientDriver(group.name(), node.name(), core, this);
        this.codec = group.codec();
        this.verifier = new SimVerifier(this, driver::groupId);
    }

    /** In three seconds out of four, behaves like a production node with many busy groups. */
    private final class OtherGroups implements Crowd {
        private final SimNode home;
        private boolean waits;

        OtherGroups(SimNode home) {
            this.home = home;
        }

        @Override
        public boolean isDense() {
            return home.host().several() && Math.floorMod(home.nanos() / FaultProfile.SECOND, 4) != 0;
        }

        /** The group's turn comes after the messages that are waiting. */
        @Override
        public boolean admits(int commands) {
            waits = !waits && isDense();
            if (waits) {
                flushSoon();
            }
            return !waits;
        }
    }

    void receive(Object message) {
        if (verifier.receive(message)) {
            return;
        }
        if (message instanceof Message.Asked asked) {
            driver.perform(submit(asked, nanos()));
            driver.updateTimer();
        } else if (message instanceof Message.ReadsDone done) {
            done.numbers().forEach(calls::remove);
            driver.perform(core.readsDone(done.handedOver()));
            driver.updateTimer();
        } else if (message instanceof Message.ReplicaUp up) {
            driver.replicaUp(up.group());
        } else {
            closed |= message instanceof GatewayMessage.Close;
            driver.receive((GatewayMessage) message);
        }
    }

    /** Whether it fails every request. */
    boolean closed() {
        return closed;
    }

    /** The calls without a result, oldest first. */
    List<SimCall> open() {
        return List.copyOf(calls.values());
    }

    private List<Effect> submit(Message.Asked asked, long now) {
        SimCall call = asked.call();
        Request request = new Request(++lastNumber, asked.nanos(), asked.nanos() + call.timeoutNanos);
        calls.put(request.number(), call);
        if (call.adminRequest != null) {
            return core.order(request, call.adminRequest, now);
        } else if (call.command != null) {
            return core.ask(request, codec.asked(call, call.command, node), now);
        }
        return call.local ? core.readLocal(request, now) : core.read(request, now);
    }

    @Override
    public void toLog(Wire wire) {
        post(ActorKind.LOG, wire);
    }

    @Override
    public void flushSoon() {
        toGateway(new GatewayMessage.Flush());
    }

    @Override
    public void answer(Effect.Answer answer) {
        SimCall call = calls.remove(answer.number());
        if (call != null) {
            Object reply = answer.reply();
            if (reply instanceof ClientRpc.Reply.Replied replied) {
                reply = replied.isVoid() ? null : codec.decode(replied.value());
            } else if (reply instanceof ClientRpc.Reply.Declined declined && declined.value() != null) {
                call.rejection = codec.decode(declined.value());
            }
            node.end(call, SimCall.Status.OK, answer.index(), reply);
        }
    }

    @Override
    public void settled(Effect.Settled settled) {
        SimCall call = calls.remove(settled.number());
        if (call != null) {
            node.end(call, SimCall.Status.OK, 0, settled.members());
        }
    }

    @Override
    public void fail(Effect.Fail fail) {
        SimCall call = calls.remove(fail.number());
        if (call != null) {
            boolean unknown = fail.failure() == Failure.UNKNOWN;
            node.end(call, unknown ? SimCall.Status.UNKNOWN : SimCall.Status.FAILED, 0, fail.sentence());
        }
    }

    @Override
    public void read(Effect.Query query) {
        Message.ReadsDone done = new Message.ReadsDone(query.handedOver(), query.numbers());
        List<SimCall> asked = query.numbers().stream()
                .map(calls::get)
                .filter(Objects::nonNull)
                .toList();
        toMachine(new MachineMessage.Read(query.index(), (state, applied) -> {
            FailedCheck.run(() -> asked.forEach(call -> serve(call, state, applied)));
            node.post(ActorKind.MACHINE, ActorKind.GATEWAY, done);
        }));
    }

    /** Runs in the state machine, so the call may have timed out meanwhile. */
    private void serve(SimCall call, Object live, long applied) {
        if (call.status != SimCall.Status.OPEN) {
            return;
        }
        Object state = node.detached(live);
        node.environment().observer().read(node, call, state, applied);
        EntityReads.check(node, call.query, live, state);
        node.end(call, SimCall.Status.OK, applied, state);
    }

    @Override
    public void queryAnswer(Effect.QueryAnswer answer) {
        throw new AssertionError("Simulated nodes read from their own replica, but one received " + answer);
    }
}
