package io.murmuration.actor.gateway;

import io.murmuration.GroupSettings;
import io.murmuration.NotAppliedException;
import io.murmuration.StateComparison;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.WatchMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.driver.VerifyDriver;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.text.Remedy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Connects a {@link VerifyDriver} to its Gateway and its callers. Used on the Gateway's thread. */
final class GatewayVerifier implements VerifyDriver.Host {
    private final String group;
    private final GroupSettings settings;
    private final GatewayDriver.Host host;
    private final RandomGenerator random;
    private final CompletionDispatcher completions;
    private final Supplier<@Nullable UUID> groupId;
    private final VerifyDriver driver;
    private final Set<PendingResult> callers = new LinkedHashSet<>();

    private boolean replicaUp;
    private String whyDown = "The replica is being started.";
    private List<String> members;

    GatewayVerifier(
            String group,
            GroupSettings settings,
            GatewayDriver.Host host,
            RandomGenerator random,
            CompletionDispatcher completions,
            Supplier<@Nullable UUID> groupId) {
        this.group = group;
        this.settings = settings;
        this.host = host;
        this.random = random;
        this.completions = completions;
        this.groupId = groupId;
        this.members = settings.initialMembers();
        this.driver = new VerifyDriver(settings.node(), settings.electionTimeout(), this);
    }

    void replicaUp() {
        replicaUp = true;
    }

    /** Follows the replica and its configuration. Ignores other messages. */
    void observe(GatewayMessage message) {
        if (message instanceof GatewayMessage.ReplicaDown down) {
            replicaUp = false;
            whyDown = down.why();
        } else if (message instanceof WatchMessage.MembersAre update) {
            members = update.members().reachable().stream().map(Peer::node).toList();
        } else if (message instanceof GatewayMessage.MembersAre update) {
            members = update.members().reachable().stream().map(Peer::node).toList();
        }
    }

    void start(long deadline, PendingResult caller, Consumer<String> progress) {
        if (groupId() == null) {
            fail(
                    caller,
                    new NotAppliedException.Closed("This node does not know the members of group " + group
                            + ". Verify from another member. " + whyDown));
        } else if (driver.isFull()) {
            fail(
                    caller,
                    new NotAppliedException.Overloaded(
                            "This node is running " + VerifyDriver.RUNNING_MAX + " comparisons of group " + group
                                    + ", which is the limit. Retry when one has ended.",
                            settings.electionTimeout()));
        } else {
            callers.add(caller);
            driver.start(newId(), contacts(), deadline, progress, result -> {
                callers.remove(caller);
                Map<String, String> unanswered = new TreeMap<>(result.unanswered());
                unanswered.replaceAll((node, why) -> Remedy.named(why, group));
                StateComparison comparison = new StateComparison(group, result.index(), result.hashes(), unanswered);
                completions.decided(caller, claim -> claim.complete(comparison));
            });
        }
    }

    void start(GatewayMessage.CompareStates request) {
        driver.startWhile(newId(), contacts(), request.awaited(), request.done());
    }

    private UUID newId() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    private Set<String> contacts() {
        Set<String> contacts = new TreeSet<>(members);
        contacts.add(settings.node());
        return contacts;
    }

    /** Returns whether the message belongs to a comparison. */
    boolean receive(Wire wire) {
        return driver.receive(wire);
    }

    /** The Gateway has stopped. */
    void stop(String why) {
        callers.forEach(caller -> fail(caller, new NotAppliedException.Closed(why)));
    }

    private void fail(PendingResult caller, RuntimeException failure) {
        completions.decided(caller, claim -> claim.fail(failure));
    }

    @Override
    public long nanos() {
        return host.nanos();
    }

    @Override
    public void tickAfter(long nanos) {
        host.postLater(nanos, new GatewayMessage.Task("comparisons: tick", driver::tick));
    }

    @Override
    public void toGateway(String node, Wire wire) {
        if (node.equals(settings.node())) {
            host.toGateway(wire);
            return;
        }
        host.send(Endpoint.GATEWAY, node, wire);
        if (wire.body() instanceof ClientRpc.Query) {
            // Two followers need not have talked since one of them restarted.
            host.introduce(node, wire);
        }
    }

    @Override
    public void toMachine(Wire wire) {
        host.toMachine(wire);
    }

    @Override
    public @Nullable UUID groupId() {
        return groupId.get();
    }

    @Override
    public @Nullable String whyDown() {
        return replicaUp ? null : whyDown;
    }
}
