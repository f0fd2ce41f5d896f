package io.murmuration.examples.ledger.demo;

import io.murmuration.examples.ledger.auth.Issuer;
import io.murmuration.testkit.jvm.FreePorts;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The users of the demos' tenants, and the HTTP addresses of the three nodes that they call. */
final class Users {
    /** More than there are shards, so some share one. */
    static final List<String> TENANTS = List.of("acme", "acme-eu", "globex", "initech", "umbrella");

    private final List<URI> nodes = FreePorts.take(3).stream()
            .map(port -> URI.create("http://127.0.0.1:" + port))
            .toList();
    private final Issuer issuer;

    Users(Issuer issuer) {
        this.issuer = issuer;
    }

    /** The JVM options of a node that serves these users, with or without one of the bugs of {@link DemoNode}. */
    List<String> optionsOf(int node, String bug, boolean planted) {
        List<String> options = new ArrayList<>(issuer.nodeOptions());
        options.add("-Dmurmuration.http.port=" + nodes.get(node).getPort());
        options.add("-D" + bug + "=" + planted);
        return options;
    }

    Caller of(String tenant, String user) {
        return Caller.of(nodes, issuer, tenant, user);
    }

    /** One for each tenant. */
    List<Caller> auditors() {
        return named("auditor");
    }

    List<Caller> clerks() {
        return named("kim", "lee", "max", "noor");
    }

    private List<Caller> named(String... users) {
        return TENANTS.stream()
                .flatMap(tenant -> Stream.of(users).map(user -> of(tenant, user)))
                .toList();
    }
}
