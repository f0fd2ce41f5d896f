package io.murmuration.actor.gateway;

import io.murmuration.DeclinedException;
import io.murmuration.GroupSettings;
import io.murmuration.NotAppliedException;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.core.client.Effect;
import io.murmuration.core.client.PurgeCollector;
import io.murmuration.core.client.Request;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.MachineRpc.PurgeReport;
import io.murmuration.core.model.MachineRpc.PurgeWanted;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.admin.Holders;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.data.Purge;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Runs the purges that were started on this node, and passes on the requests of all. Used on the Gateway's thread. */
final class GatewayPurges {
    private static final int RUNNING_MAX = 4;
    private static final Encoded ENTRY = new SystemCommand(SystemCommand.Kind.PURGE, "").encoded();

    /** The Gateway. */
    interface Owner {
        long nextNumber();

        /** Submits a command, whose result goes to {@link #answered} or {@link #failed}. */
        void submit(Request request, Encoded command);

        @Nullable
        UUID groupId();

        List<String> voters();

        /** Why this node's replica is not running, or null if it is. */
        @Nullable
        String whyDown();
    }

    private static final class Running {
        final GatewayMessage.Purge call;
        final PurgeCollector core;

        @Nullable
        UUID group;

        /** The number of the request in flight, or 0. */
        long entry;

        String obstacle = "It waits for the leader to commit an entry.";

        Running(GatewayMessage.Purge call, UUID id) {
            this.call = call;
            this.core = new PurgeCollector(id, call.scrub() != null);
        }

        String progress() {
            return core.progress().isEmpty() ? obstacle : core.progress();
        }
    }

    private final String group;
    private final GroupSettings settings;
    private final GatewayDriver.Host host;
    private final Owner owner;
    private final CompletionDispatcher completions;
    private final List<Running> running = new ArrayList<>();
    private boolean ticks;

    GatewayPurges(
            String group,
            GroupSettings settings,
            GatewayDriver.Host host,
            Owner owner,
            CompletionDispatcher completions) {
        this.group = group;
        this.settings = settings;
        this.host = host;
        this.owner = owner;
        this.completions = completions;
    }

    void start(GatewayMessage.Purge call, UUID id) {
        Running purge = new Running(call, id);
        if (running.size() >= RUNNING_MAX) {
            fail(
                    purge,
                    new NotAppliedException.Overloaded(
                            "This node is running " + RUNNING_MAX + " purges of group " + group
                                    + ", which is the limit. Retry when one has ended.",
                            settings.electionTimeout()));
            return;
        }
        running.add(purge);
        step(purge);
        tickLater();
    }

    /** A long compaction needs fewer rounds per second than the short steps around it. */
    private void tickLater() {
        if (!ticks && !running.isEmpty()) {
            ticks = true;
            long timeout = settings.electionTimeout().toNanos();
            long age = host.nanos() - running.get(running.size() - 1).call.askedAt();
            host.postLater(
                    Math.min(timeout, Math.max(timeout / 5, age / 100)), new GatewayMessage.Task("purges: tick", () -> {
                        ticks = false;
                        List.copyOf(running).forEach(this::step);
                        tickLater();
                    }));
        }
    }

    private void step(Running purge) {
        long now = host.nanos();
        if (now - purge.call.deadline() >= 0 || purge.core.hasFailed()) {
            fail(
                    purge,
                    new DeclinedException("The purge of group " + group
                            + (purge.core.hasFailed() ? " has failed" : " has not finished in time")
                            + ", so deleted data may remain. " + purge.progress() + " It is safe to purge again."));
            return;
        }
        purge.call.progress().accept(purge.progress());
        if (purge.core.hasBegun()) {
            purge.core.ask(owner.voters(), (node, wanted) -> send(node, purge.group, wanted.purge(), wanted));
        }
        if (purge.entry == 0) {
            purge.entry = owner.nextNumber();
            purge.core.sendsEntry();
            owner.submit(
                    new Request(
                            purge.entry,
                            now,
                            now
                                    + Math.min(
                                            purge.call.deadline() - now,
                                            settings.askTimeout().toNanos()),
                            true),
                    ENTRY);
        }
    }

    private void send(String node, @Nullable UUID groupId, UUID purge, Rpc message) {
        Wire wire = new Wire(groupId, new Peer(settings.node(), purge), message);
        if (node.equals(settings.node())) {
            host.toGateway(wire);
        } else {
            host.send(Endpoint.GATEWAY, node, wire);
            // The two need not have talked since one of them restarted.
            host.introduce(node, wire);
        }
    }

    void answered(Effect.Answer answer) {
        Running purge = awaiting(answer.number());
        if (purge == null) {
            return;
        }
        if (purge.core.hasBegun() && !Objects.equals(purge.group, owner.groupId())) {
            fail(purge, new DeclinedException("Group " + group + " was restored or recovered meanwhile. Purge again."));
        } else {
            purge.group = owner.groupId();
            purge.core.committed(answer.index());
        }
    }

    void failed(Effect.Fail failure) {
        Running purge = awaiting(failure.number());
        if (purge != null) {
            purge.obstacle = failure.sentence();
        }
    }

    private @Nullable Running awaiting(long number) {
        for (int at = 0; at < running.size(); at++) {
            if (running.get(at).entry == number) {
                running.get(at).entry = 0;
                return running.get(at);
            }
        }
        return null;
    }

    /** Handles a message if it belongs to a purge, and returns whether it did. */
    boolean receive(Wire wire) {
        if (wire.body() instanceof PurgeWanted wanted) {
            String why = owner.whyDown();
            if (why == null) {
                host.toMachine(wire);
            } else {
                send(
                        wire.from().node(),
                        wire.group(),
                        wanted.purge(),
                        new PurgeReport(wanted.purge(), wanted.journal(), why, false, 0, List.of(), Holders.NONE));
            }
            return true;
        }
        if (!(wire.body() instanceof PurgeReport report)) {
            return false;
        }
        for (Running purge : List.copyOf(running)) {
            purge.core.received(wire.from(), report);
            if (purge.core.isComplete()) {
                running.remove(purge);
                Purge.Phase result = new Purge.Phase(report.purge(), purge.core.members(), purge.core.holders());
                completions.decided(purge.call.outcome(), caller -> caller.complete(result));
            }
        }
        return true;
    }

    /** The Gateway has stopped. */
    void stop(String why) {
        List.copyOf(running).forEach(purge -> fail(purge, new NotAppliedException.Closed(why)));
    }

    private void fail(Running purge, RuntimeException failure) {
        running.remove(purge);
        completions.decided(purge.call.outcome(), caller -> caller.fail(failure));
    }
}
