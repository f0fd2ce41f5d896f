package io.murmuration.testkit.sim.node;

import io.murmuration.GroupAdmin;
import io.murmuration.MembersView;
import io.murmuration.Membership;
import io.murmuration.RemoteClient;
import io.murmuration.Versioned;
import io.murmuration.actor.gateway.GatewayMembership;
import io.murmuration.core.model.AdminRequest;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The requests that a simulated replica and a simulated client share. Not thread-safe. */
@SuppressWarnings("deprecation") // RemoteClient still declares the methods of GroupAdmin
class SimGroupClient implements RemoteClient, GroupAdmin {
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    final SimNode node;
    final SimApiGateway gateway;
    private final Supplier<List<String>> members;

    /** A command with its idempotency key, from the simulator's {@code CommandEncoder}. */
    record Keyed<R>(@Nullable String key, Command<R> command) implements Command<R> {}

    SimGroupClient(SimNode node, SimApiGateway gateway, Supplier<List<String>> members) {
        this.node = node;
        this.gateway = gateway;
        this.members = members;
    }

    @Override
    public String group() {
        return node.group().name();
    }

    @Override
    public <R> CompletionStage<R> ask(Command<R> command) {
        return ask(command, TIMEOUT);
    }

    @Override
    public <R> CompletionStage<R> ask(Command<R> command, Duration timeout) {
        Keyed<R> keyed = command instanceof Keyed<R> given ? given : new Keyed<>(null, command);
        return gateway.submit(node.group().codec().asked(keyed.key(), keyed.command()), timeout);
    }

    @Override
    public <R> CompletionStage<R> query(Query<R> query) {
        return query(query, TIMEOUT);
    }

    @Override
    public <R> CompletionStage<R> query(Query<R> query, Duration timeout) {
        return gateway.submit(gateway.reading(query), timeout);
    }

    @Override
    @SuppressWarnings("unchecked") // the condition receives only answers to this query
    public <R> CompletableFuture<R> await(Query<R> query, Predicate<? super R> condition, Duration timeout) {
        return gateway.<R>submit(new SimApiGateway.Wait(query, (Predicate<Object>) condition, null), timeout)
                .toCompletableFuture();
    }

    @Override
    public <R> CompletableFuture<Versioned<R>> awaitChange(Query<R> query, @Nullable String version, Duration timeout) {
        return gateway.<Versioned<R>>submit(new SimApiGateway.Wait(query, null, version), timeout)
                .toCompletableFuture();
    }

    @Override
    public GroupAdmin admin() {
        return this;
    }

    @Override
    public Membership members() {
        return new GatewayMembership(gateway::submit);
    }

    @Override
    public CompletionStage<MembersView> transferLeadership(String target, Duration timeout) {
        return gateway.submit(new AdminRequest.TransferLeadership(target), timeout);
    }

    @Override
    public List<String> knownMembers() {
        return members.get();
    }
}
