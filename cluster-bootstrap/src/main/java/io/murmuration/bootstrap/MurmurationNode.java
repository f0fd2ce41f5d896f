package io.murmuration.bootstrap;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.GroupSettings;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.actor.node.SettingsCheck;
import io.murmuration.bootstrap.admin.ClusterViews;
import io.murmuration.bootstrap.management.ManagementServer;
import io.murmuration.bootstrap.tls.TlsSettings;
import io.murmuration.persistence.MurmurationStorage;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.SpawnProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node as a process. It creates an ActorSystem named {@code murmuration}, opens the storage, joins the Pekko
 * cluster and serves health checks. On SIGTERM it shuts down gracefully within 10 s, even if another node is
 * unreachable. It serves its groups whether or not it could join the cluster. If the journal fails, the node no longer
 * knows what is durable, so it halts the JVM with exit code 3. Thread-safe.
 *
 * <p>With {@code pekko.jvm-shutdown-hooks = off} the node installs no shutdown hook and no exit deadline. The
 * application, for example a Spring context, then finishes its requests and calls {@link #close}. A node from
 * {@link #start(Config, Consumer)} also leaves it to the application to end the JVM after a failure.
 */
public final class MurmurationNode implements AutoCloseable {
    /** The exit code when the node could not start, or its ActorSystem terminated unexpectedly. */
    public static final int FAILED = 1;

    /** The exit code when the journal has failed. Restart the process. */
    public static final int JOURNAL_FAILED = 3;

    /** The name of the ActorSystem, part of every node's address. */
    static final String SYSTEM = "murmuration";

    private static final Logger LOG = LoggerFactory.getLogger(MurmurationNode.class);

    private final ActorSystem<SpawnProtocol.Command> system;
    /** Null if a failure ends the JVM. */
    private final @Nullable Consumer<String> onFailure;

    private final StopDeadline deadline;

    private volatile boolean stopping;

    private MurmurationNode(ActorSystem<SpawnProtocol.Command> system, @Nullable Consumer<String> onFailure) {
        this.system = system;
        this.onFailure = onFailure;
        this.deadline = new StopDeadline(system);
    }

    /**
     * Serves as a node's main method: loads the configuration, starts the node and passes it to the application. If the
     * node cannot start, prints the reason to standard error and exits the JVM with code 1.
     *
     * @param options the command-line options, see {@link NodeConfig#load}; {@code --help} lists them and exits
     * @param application starts groups and servers on the node; if it throws, the JVM also exits with code 1
     */
    public static void run(String[] options, Consumer<MurmurationNode> application) {
        if (List.of(options).contains("--help")) {
            System.out.print(NodeConfig.usage());
            Runtime.getRuntime().exit(0);
        }
        try {
            application.accept(start(NodeConfig.load(options)));
        } catch (NodeStartException refused) {
            System.err.println(refused.getMessage());
            Runtime.getRuntime().exit(FAILED);
        } catch (RuntimeException | Error failure) {
            LOG.error("The application on this node cannot start; exiting.", failure);
            System.err.println("The application on this node cannot start: " + sentence(failure));
            Runtime.getRuntime().exit(FAILED);
        }
    }

    /**
     * Starts a node. Blocks until the data directory is open and the journal is recovered, but does not wait for a
     * cluster to form.
     *
     * @param config the complete configuration, see {@link NodeConfig#load}
     * @return the running node
     * @throws NodeStartException if the node cannot start, for example because of a port in use, an unusable data
     *     directory or an invalid setting. The message is meant for the operator, and all resources are released.
     */
    public static MurmurationNode start(Config config) {
        return launch(config, null);
    }

    /**
     * Starts a node like {@link #start(Config)}, in a process that belongs to the application. If the journal fails or
     * the ActorSystem terminates unexpectedly, the node stops for good, and the JVM keeps running.
     *
     * @param config the complete configuration, usually with {@code pekko.jvm-shutdown-hooks = off}
     * @param onFailure receives the reason, which has been logged, and should have the process restarted
     * @return the running node
     * @throws NodeStartException as described for {@link #start(Config)}
     */
    public static MurmurationNode start(Config config, Consumer<String> onFailure) {
        return launch(config, Objects.requireNonNull(onFailure, "onFailure"));
    }

    private static MurmurationNode launch(Config config, @Nullable Consumer<String> onFailure) {
        boolean management;
        Optional<Duration> clientTimeout;
        Config secured;
        try {
            ClassPathCheck.requireUsable();
            GroupSettings settings = GroupSettings.from(config);
            SettingsCheck.requireValid(config);
            management = config.getBoolean("murmuration.bootstrap.management");
            config.getBoolean(ReadyCheck.STRICT); // An invalid value would only fail each check.
            clientTimeout = ClientReaper.timeout(config);
            LOG.info("[{}] starting node members={}", settings.node(), settings.initialMembers());
            NodeConfig.unknownKeys(config)
                    .forEach(key -> LOG.warn(
                            "[{}] {} is not a known setting and has no effect; check its name against reference.conf",
                            settings.node(),
                            key));
            secured = TlsSettings.configure(config);
            Ports.requireFree(config, management);
        } catch (ConfigException | IllegalArgumentException wrong) {
            throw refused(wrong);
        }
        MurmurationNode node = new MurmurationNode(create(secured), onFailure);
        try {
            NodeMetrics.of(node.system); // Pekko Management would hide the message about an invalid setting.
            node.openStorage(config);
            ClientReaper.start(node.system.classicSystem(), clientTimeout);
            // Other nodes' consoles show this node even if it has no management port.
            var _ = ClusterViews.of(node.system);
            if (management) {
                ManagementServer.start(node.system.classicSystem())
                        .toCompletableFuture()
                        .join();
                NodeLocator.start(node.system.classicSystem());
            }
        } catch (RuntimeException failure) {
            node.abandon();
            throw refused(failure);
        }
        if (onFailure == null && node.system.classicSystem().settings().JvmShutdownHooks()) {
            ExitDeadline.install();
        }
        node.failWhenSystemTerminates();
        return node;
    }

    /**
     * Returns the ActorSystem, for the application's actors and servers. To terminate it, call {@link #stop}. If it
     * terminates in any other way, the node has failed, and by default the JVM exits.
     *
     * @return the running system
     */
    public ActorSystem<SpawnProtocol.Command> system() {
        return system;
    }

    /**
     * Starts this node's replica of a group.
     *
     * @param group the group
     * @param <S> the type of the state
     * @return the replica
     * @throws IllegalArgumentException if the machine's types cannot be encoded
     * @throws IllegalStateException if the group was already started on this node
     * @see Murmuration#start
     */
    public <S> Replica<S> start(Group<S> group) {
        return Murmuration.get(system).start(group);
    }

    /**
     * Starts this node's replica, and creates the group if it does not exist; see {@link Murmuration#create}.
     *
     * @param group the group
     * @param <S> the type of its state
     * @return the replica
     */
    public <S> Replica<S> create(Group<S> group) {
        return Murmuration.get(system).create(group);
    }

    /**
     * Returns a client for a group that runs on other nodes. A node that only has clients needs no data directory: set
     * {@code murmuration.bootstrap.storage = off}.
     *
     * @param group the group's name
     * @param commands the sealed interface of all its commands
     * @param queries the sealed interface of all its queries
     * @return the client
     * @throws IllegalArgumentException if the types cannot be encoded
     * @throws IllegalStateException if this node already has a client of that group with different types
     * @see Murmuration#client(String, Class, Class)
     */
    public GroupClient client(String group, Class<?> commands, Class<?> queries) {
        return Murmuration.get(system).client(group, commands, queries);
    }

    /**
     * Starts a sharded service on this node, which then hosts its share of the replicas.
     *
     * @param definition the service's definition, which must be the same on all nodes
     * @return the service
     * @throws IllegalArgumentException if the settings are invalid, the machine's types cannot be encoded, or an effect
     *     has no handler
     * @throws IllegalStateException if this node has already started the service or has a client for it
     * @see Sharding#start
     */
    public ShardedService start(ShardedGroup<?> definition) {
        return Sharding.get(system).start(definition);
    }

    /**
     * Connects to a sharded service that runs on other nodes. This node receives none of its replicas.
     *
     * @param definition the service's definition; it needs no effect handlers
     * @return the service
     * @throws IllegalArgumentException if the settings are invalid or the machine's types cannot be encoded
     * @throws IllegalStateException if this node has already started the service or has a client for it
     * @see Sharding#client
     */
    public ShardedService client(ShardedGroup<?> definition) {
        return Sharding.get(system).client(definition);
    }

    /**
     * Shuts the node down gracefully, as SIGTERM does: stops the groups, finishes the writes in flight and leaves the
     * cluster. The JVM keeps running.
     *
     * <p>With the default timeouts of {@code pekko.coordinated-shutdown}, this takes at most 30 s. When they expire,
     * the node closes its connections without waiting for its peers, and leaves blocked application code behind. A new
     * node in this JVM can then take the same ports and data directory, unless a write to the disk still hangs.
     *
     * @return a stage that completes when the ActorSystem has terminated, or fails with a {@link TimeoutException} if
     *     one of its termination callbacks blocks
     */
    public CompletionStage<Done> stop() {
        stopping = true;
        CompletionStage<Done> released = deadline.begin();
        var _ = CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.actorSystemTerminateReason());
        return released;
    }

    /**
     * Calls {@link #stop} and blocks until the ActorSystem has terminated. Do not call it from an actor or a callback
     * of this node.
     */
    @Override
    public void close() {
        stop().toCompletableFuture().join();
    }

    private static ActorSystem<SpawnProtocol.Command> create(Config config) {
        try {
            return ActorSystem.create(SpawnProtocol.create(), SYSTEM, ClientReaper.withRole(config));
        } catch (Exception failure) { // Scala throws checked exceptions without declaring them.
            String problem = sentence(failure);
            throw new NodeStartException(
                    "The node cannot start: " + problem + ClassPathCheck.remedyFor(problem), failure);
        }
    }

    private void openStorage(Config config) {
        if (!config.getBoolean("murmuration.bootstrap.storage")
                || !config.getString("murmuration.journal-plugin").equals("murmuration.journal")) {
            return;
        }
        MurmurationStorage storage = MurmurationStorage.get(system);
        storage.open();
        Consumer<String> listener = onFailure;
        if (listener != null) {
            storage.failed().thenAccept(cause -> {
                var _ = stop();
                report(listener, "The journal of this node has failed (" + cause.getMessage() + ")");
            });
            return;
        }
        // No graceful shutdown: a node that no longer knows what is durable must not answer anything.
        storage.failed()
                .whenComplete((cause, none) -> ExitDeadline.halt(
                        JOURNAL_FAILED,
                        () -> LOG.error(
                                "The journal of this node has failed ({}); exiting with code {}. Restart the process.",
                                cause.getMessage(),
                                JOURNAL_FAILED)));
    }

    /**
     * Exits the JVM or reports it if the ActorSystem terminates unexpectedly, as it does when remoting fails
     * permanently.
     */
    private void failWhenSystemTerminates() {
        // The system's threads end with it, and both the listener and an exit may block.
        Executor ownThread = Thread.ofPlatform().name("murmuration-terminated").daemon(false)::start;
        system.getWhenTerminated().whenCompleteAsync((done, failure) -> failUnlessStopped(), ownThread);
    }

    @SuppressWarnings("ReferenceEquality") // Pekko's reasons are singletons
    private void failUnlessStopped() {
        CoordinatedShutdown.Reason reason =
                CoordinatedShutdown.get(system).getShutdownReason().orElse(null);
        if (stopping || reason == CoordinatedShutdown.jvmExitReason()) {
            return;
        }
        if (reason == CoordinatedShutdown.clusterDowningReason()) {
            LOG.error(
                    "This node was removed from the Pekko cluster or quarantined, and must be"
                            + " restarted. A client is removed when it is unreachable for longer than {}"
                            + " on the members.",
                    ClientReaper.TIMEOUT);
        }
        if (onFailure != null) {
            report(onFailure, "The ActorSystem of this node terminated unexpectedly");
            return;
        }
        LOG.error("The ActorSystem of this node terminated unexpectedly; exiting with code {}.", FAILED);
        Runtime.getRuntime().exit(FAILED);
    }

    private static void report(Consumer<String> listener, String reason) {
        LOG.error("{}; the node no longer serves. Restart the process.", reason);
        listener.accept(reason + ".");
    }

    /** Terminates the ActorSystem and waits for it, so that a retry finds the ports and the data directory free. */
    private void abandon() {
        try {
            Done done = stop().toCompletableFuture().get();
            LOG.debug("The ActorSystem terminated after a failed start ({}).", done);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            LOG.warn("The ActorSystem did not terminate after a failed start ({}).", e.toString());
        }
    }

    private static NodeStartException refused(RuntimeException failure) {
        return failure instanceof NodeStartException refused
                ? refused
                : new NodeStartException("The node cannot start: " + sentence(failure), failure);
    }

    private static String sentence(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause.getMessage() == null) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }
}
