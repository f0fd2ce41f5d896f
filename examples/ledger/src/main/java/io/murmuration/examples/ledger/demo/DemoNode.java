package io.murmuration.examples.ledger.demo;

import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.ledger.Ledger;
import io.murmuration.examples.ledger.LedgerApi;
import io.murmuration.examples.ledger.Tenant;
import io.murmuration.examples.ledger.Tenant.Transfer;
import io.murmuration.examples.ledger.auth.Tokens;
import io.murmuration.examples.ledger.demo.Subscription.Charge;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.jvm.JvmChild;

/** Runs a node of the ledger until the demo exits. */
final class DemoNode {
    static final ShardedGroup<?> SERVICE = service(machine());
    static final String UNSCOPED = "demo.unscoped";
    static final String BAD_RELEASE = "demo.bad-release";

    private DemoNode() {}

    static StateMachine<Entities<Tenant>> machine() {
        return machine(Tenant::transfer);
    }

    /** The ledger, with a subscription for each tenant. */
    static StateMachine<Entities<Tenant>> machine(Rows.Fold<Tenant, Transfer, String> transfer) {
        return Ledger.builder(transfer)
                .kind("subscriptions", Subscription.kind())
                .emitting(Charge.class)
                .build();
    }

    static ShardedGroup<?> service(StateMachine<Entities<Tenant>> machine) {
        return Ledger.service(machine, 3)
                .handling(Charge.class, CardProvider::send)
                .onRole("ledger");
    }

    public static void main(String[] arguments) {
        JvmChild.endWithParent();
        MurmurationNode.run(arguments, node -> {
            Tokens tokens = Tokens.start(node);
            GroupClient ledger = node.start(Boolean.getBoolean(BAD_RELEASE) ? BadRelease.SERVICE : SERVICE);
            HttpApi api =
                    Boolean.getBoolean(UNSCOPED) ? unscoped(node, ledger, tokens) : LedgerApi.of(node, ledger, tokens);
            JvmChild.ready(api.bind().uri().toString());
        });
    }

    /** The planted bug: callers need a token, but may use any tenant. */
    static HttpApi unscoped(MurmurationNode node, GroupClient ledger, Tokens tokens) {
        return LedgerApi.operations(node, ledger).bearerTokens(tokens::callerOf).recordingCallers();
    }
}
