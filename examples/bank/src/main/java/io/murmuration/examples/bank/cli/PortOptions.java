package io.murmuration.examples.bank.cli;

import io.murmuration.examples.bank.fleet.NodeSpec;
import java.util.List;
import picocli.CommandLine.Option;

/** The nodes' ports: node i listens on each first port plus i - 1. */
final class PortOptions {
    @Option(names = "--host", defaultValue = "127.0.0.1", description = "The interface. Default: ${DEFAULT-VALUE}.")
    private String host = "127.0.0.1";

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            defaultValue = "" + NodeSpec.HTTP_PORT,
            description = "The first HTTP port. Default: ${DEFAULT-VALUE}.")
    private int http = NodeSpec.HTTP_PORT;

    @Option(
            names = "--remoting-port",
            paramLabel = "PORT",
            defaultValue = "" + NodeSpec.REMOTING_PORT,
            description = "The first remoting port, for traffic between nodes. Default: ${DEFAULT-VALUE}.")
    private int remoting = NodeSpec.REMOTING_PORT;

    @Option(
            names = "--management-port",
            paramLabel = "PORT",
            defaultValue = "" + NodeSpec.MANAGEMENT_PORT,
            description = "The first management port, for health checks and the admin API. Default: ${DEFAULT-VALUE}.")
    private int management = NodeSpec.MANAGEMENT_PORT;

    List<NodeSpec> nodes(int count) {
        return NodeSpec.list(count, host, http, remoting, management);
    }
}
