package io.murmuration.actor.gateway;

import io.murmuration.GroupSettings;
import io.murmuration.MembersView;
import io.murmuration.Membership;
import io.murmuration.RemoteClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Adds admin requests to a {@link GatewayClient}. Thread-safe. */
public final class GatewayRemoteClient extends GatewayClient implements RemoteClient {
    private final RequestSubmitter submitter;
    private final Supplier<List<String>> members;

    public GatewayRemoteClient(
            String group, RequestSubmitter submitter, GroupSettings settings, Supplier<List<String>> members) {
        super(group, submitter, settings);
        this.submitter = submitter;
        this.members = members;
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
