package io.murmuration.actor.gateway;

import io.murmuration.MembersView;
import io.murmuration.Membership;
import io.murmuration.core.model.admin.AdminRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Implements {@link Membership}: validates the node names and submits each change as an {@link AdminRequest}. */
final class GatewayMembership implements Membership {
    private final BiFunction<AdminRequest, Duration, CompletionStage<MembersView>> adminRequests;

    GatewayMembership(BiFunction<AdminRequest, Duration, CompletionStage<MembersView>> adminRequests) {
        this.adminRequests = adminRequests;
    }

    @Override
    public CompletionStage<MembersView> add(Collection<String> nodes, Duration timeout) {
        return adminRequests.apply(new AdminRequest.AddMembers(names(nodes)), timeout);
    }

    @Override
    public CompletionStage<MembersView> remove(Collection<String> nodes, Duration timeout) {
        return adminRequests.apply(new AdminRequest.RemoveMembers(names(nodes)), timeout);
    }

    @Override
    public CompletionStage<MembersView> replace(String node, Duration timeout) {
        return adminRequests.apply(
                new AdminRequest.ReplaceMember(names(List.of(node)).get(0)), timeout);
    }

    @Override
    public CompletionStage<MembersView> set(Collection<String> nodes, Duration timeout) {
        return adminRequests.apply(new AdminRequest.SetMembers(names(nodes)), timeout);
    }

    private static List<String> names(Collection<String> nodes) {
        List<String> names = nodes.stream().sorted().distinct().toList();
        if (names.isEmpty() || names.stream().anyMatch(String::isBlank)) {
            throw new IllegalArgumentException("Give at least one node name, as in murmuration.node, and no blank"
                    + " ones. The names given were " + nodes + ".");
        }
        return names;
    }
}
