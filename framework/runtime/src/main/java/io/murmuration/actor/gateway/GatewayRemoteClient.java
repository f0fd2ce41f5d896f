package io.murmuration.actor.gateway;

import io.murmuration.GroupAdmin;
import io.murmuration.GroupSettings;
import io.murmuration.MembersView;
import io.murmuration.Membership;
import io.murmuration.PurgeResult;
import io.murmuration.RemoteClient;
import io.murmuration.data.Purge;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Adds admin requests to a {@link GatewayClient}. Thread-safe. */
public final class GatewayRemoteClient extends GatewayClient implements RemoteClient, GroupAdmin {
    private final Supplier<List<String>> members;
    private final StateMachine<?> machine;

    public GatewayRemoteClient(
            String group,
            RequestSubmitter submitter,
            GroupSettings settings,
            Supplier<List<String>> members,
            StateMachine<?> machine) {
        super(group, submitter, settings);
        this.members = members;
        this.machine = machine;
    }

    @Override
    public MachineOptions options() {
        return machine.options();
    }

    @Override
    public StateMachine<?> machine() {
        return machine;
    }

    @Override
    public GroupAdmin admin() {
        return this;
    }

    @Override
    public CompletionStage<PurgeResult> purge(Duration timeout) {
        return Purge.start(this, timeout, progress -> {});
    }

    @Override
    public Membership members() {
        return new GatewayMembership(submitter::order);
    }

    @Override
    public CompletionStage<MembersView> transferLeadership(String node, Duration timeout) {
        return submitter.transferLeadership(node, timeout);
    }

    @Override
    public List<String> knownMembers() {
        return members.get();
    }
}
