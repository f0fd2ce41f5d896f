package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.sharding.ShardedService;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.Props;
import org.apache.pekko.http.javadsl.model.Uri;
import org.jspecify.annotations.Nullable;

/**
 * Collects the views of other nodes for the console: through Pekko remoting, or from their management port if remoting
 * is silent. Thread-safe; one per ActorSystem.
 */
public final class ClusterViews implements Extension {
    private static final Duration REMOTING_HEAD_START = Duration.ofMillis(200);
    private static final Duration HTTP_TIMEOUT = Duration.ofSeconds(2);
    /** A stalled replica answers after two seconds at the latest. */
    private static final long TIMEOUT_MILLIS = 2_500;

    private static final int GROUPS_MAX = 64;
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "[::]");

    private static final AbstractExtensionId<ClusterViews> ID = new AbstractExtensionId<>() {
        @Override
        public ClusterViews createExtension(ExtendedActorSystem system) {
            return new ClusterViews(system);
        }
    };

    private final ExtendedActorSystem system;
    private final LocalNode local;
    private final ViewClient http;
    private final ActorRef messenger;
    /** The most recently viewed last; at most {@link #GROUPS_MAX}. */
    private final Map<String, GroupViews> groups = new LinkedHashMap<>(16, 0.75f, true);

    private ClusterViews(ExtendedActorSystem system) {
        ViewClient client = new ViewClient(system, HTTP_TIMEOUT);
        this.system = system;
        this.local = new LocalNode(system);
        this.http = client;
        this.messenger = system.systemActorOf(
                Props.create(ViewMessenger.class, () -> new ViewMessenger(client)), ViewMessenger.NAME);
    }

    /** From the first call on, this node answers the others. */
    public static ClusterViews of(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    /** Tells the other nodes the base URL of this node's management port. */
    void announce(Uri management) {
        Uri reachable = WILDCARDS.contains(management.getHost().address())
                ? management.host(
                        system.provider().getDefaultAddress().getHost().orElse("localhost"))
                : management;
        String url = reachable.toString().replaceFirst("/$", "") + "/murmuration";
        messenger.tell(new ViewMessenger.ServesAt(url), ActorRef.noSender());
    }

    /** Whether a node can be asked without remoting. */
    boolean knowsUrlOf(String node) {
        return http.urlOf(node) != null;
    }

    /** The base URL of a node's management port as it last announced it, or null. */
    @Nullable
    String urlOf(String node) {
        URI url = http.urlOf(node);
        return url == null ? null : url.toString().replaceFirst("/murmuration$", "");
    }

    /** Asks for a view of no group, because even a refusal carries the node's URL. Never fails, and ends soon. */
    CompletableFuture<Void> refreshUrlOf(String node) {
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        messenger.tell(new ViewMessenger.Ask(node, "", answer), ActorRef.noSender());
        long millis = knowsUrlOf(node) ? REMOTING_HEAD_START.toMillis() : TIMEOUT_MILLIS;
        return CompletableFuture.allOf(
                answer.orTimeout(millis, TimeUnit.MILLISECONDS).exceptionally(refusedOrSilent -> Documents.object()));
    }

    CompletionStage<ObjectNode> view(String group) {
        return local.view(group);
    }

    CompletionStage<ObjectNode> views(String group) {
        Optional<ShardedService> owner = local.services().ownerOf(group);
        if (owner.isPresent() && local.find(group).isEmpty()) {
            return local.services()
                    .voters(owner.get(), group)
                    .thenCompose(voters -> viewsOf(group).collectFrom(voters));
        }
        List<String> members = local.members(group);
        return viewsOf(group).collect(members);
    }

    private synchronized GroupViews viewsOf(String group) {
        GroupViews views = groups.computeIfAbsent(
                group, name -> new GroupViews(name, local.name(), node -> ask(node, name), system.dispatcher()));
        if (groups.size() > GROUPS_MAX) {
            groups.remove(groups.keySet().iterator().next());
        }
        return views;
    }

    private CompletionStage<JsonNode> ask(String node, String group) {
        if (node.equals(local.name())) {
            return CompletableFuture.completedStage(group)
                    .thenCompose(local::view)
                    .thenApply(view -> view);
        }
        CompletableFuture<JsonNode> view = new CompletableFuture<>();
        messenger.tell(new ViewMessenger.Ask(node, group, view), ActorRef.noSender());
        Runnable fallback = () -> {
            if (!view.isDone()) {
                // A failure decides nothing, because remoting may still answer.
                http.fetch(node, group).thenAccept(view::complete);
            }
        };
        system.scheduler().scheduleOnce(REMOTING_HEAD_START, fallback, system.dispatcher());
        return view.orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
}
