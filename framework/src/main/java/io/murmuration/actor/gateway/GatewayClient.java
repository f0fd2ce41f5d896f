package io.murmuration.actor.gateway;

import io.murmuration.GroupClient;
import io.murmuration.GroupSettings;
import io.murmuration.machine.Command;
import io.murmuration.machine.Keys;
import io.murmuration.machine.Query;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Implements {@link GroupClient} on top of a {@link Gateway}, for a node without a replica. Thread-safe. */
public sealed class GatewayClient implements GroupClient permits GatewayRemoteClient {
    private final String group;
    private final RequestSubmitter submitter;
    private final GroupSettings settings;

    public GatewayClient(String group, RequestSubmitter submitter, GroupSettings settings) {
        this.group = group;
        this.submitter = submitter;
        this.settings = settings;
    }

    @Override
    public String group() {
        return group;
    }

    @Override
    public <R> CompletionStage<R> ask(Command<R> command) {
        return ask(command, settings.askTimeout());
    }

    @Override
    public <R> CompletionStage<R> ask(Command<R> command, Duration timeout) {
        return submitter.ask(command, timeout);
    }

    @Override
    public <R> CompletionStage<R> ask(String key, Command<R> command) {
        return ask(key, command, settings.askTimeout());
    }

    @Override
    public <R> CompletionStage<R> ask(String key, Command<R> command, Duration timeout) {
        Keys.requireValid(key);
        return submitter.ask(key, command, timeout);
    }

    @Override
    public <R> CompletionStage<R> query(Query<R> query) {
        return query(query, settings.askTimeout());
    }

    @Override
    public <R> CompletionStage<R> query(Query<R> query, Duration timeout) {
        return submitter.query(query, timeout);
    }
}
