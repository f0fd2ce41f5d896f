package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.actor.node.DiscoveredNodes;
import io.murmuration.codec.cbor.Parsers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges views with the same actor on other nodes, through Pekko remoting. It also greets each member of this node's
 * groups once, so that both know the other's management URL before remoting between them fails.
 *
 * <p>Messages are JSON in a String, for which every build has a serializer. Each has a {@code type} ({@code hello},
 * {@code welcome}, {@code ask} or {@code answer}) and the sender's name and URL.
 */
final class ViewMessenger extends AbstractActorWithTimers {
    static final String NAME = "murmuration-views";

    private static final Logger LOG = LoggerFactory.getLogger(ViewMessenger.class);
    private static final ObjectMapper JSON = new ObjectMapper(Parsers.json());
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final int GREETING_TICKS_MAX = 64;

    /** The most requests that wait for other nodes, and the most that wait for this node's replicas. */
    private static final int PENDING_MAX = 1_024;

    /** Asks another node for its view. The sender must complete the stage itself if no answer arrives. */
    record Ask(String node, String group, CompletableFuture<JsonNode> view) {}

    /** This node serves the admin API below this URL. */
    record ServesAt(String url) {}

    private record Viewed(ActorRef requester, ObjectNode answer) {}

    private record Tick() {}

    private static final class Greeting {
        private boolean answered;
        private int pauseTicks = 1;
        private long dueTick;
    }

    private final ActorSystem system = getContext().getSystem();
    private final DiscoveredNodes directory = DiscoveredNodes.get(system);
    private final LocalNode local = new LocalNode(system);
    private final ViewClient http;
    private final Map<String, Ask> asked = new HashMap<>();
    /** Only of current members. */
    private final Map<String, Greeting> greetings = new HashMap<>();

    private @Nullable String url;
    private long ticks;
    private int viewing;

    ViewMessenger(ViewClient http) {
        this.http = http;
    }

    @Override
    public void preStart() {
        getTimers().startTimerWithFixedDelay(Tick.class, new Tick(), TICK);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Ask.class, this::onAsk)
                .match(String.class, this::onMessage)
                .match(Viewed.class, this::onViewed)
                .match(ServesAt.class, this::onServesAt)
                .match(Tick.class, tick -> onTick())
                .build();
    }

    private void onAsk(Ask ask) {
        Optional<String> address = directory.addressOf(ask.node());
        if (address.isPresent() && asked.size() < PENDING_MAX) {
            String id = UUID.randomUUID().toString();
            asked.put(id, ask);
            send(address.get(), message("ask").put("id", id).put("group", ask.group()));
        }
    }

    private void onMessage(String text) {
        JsonNode message;
        try {
            message = JSON.readTree(text);
        } catch (JsonProcessingException malformed) {
            LOG.debug("[{}] ignored a malformed message from={}", local.name(), getSender());
            return;
        }
        String node = message.path("node").asText();
        http.nodeIsAt(node, message.path("url").textValue());
        switch (message.path("type").asText()) {
            case "hello" -> getSender().tell(message("welcome").toString(), getSelf());
            case "welcome" -> welcomedBy(node);
            case "ask" ->
                view(message.path("id").asText(), message.path("group").asText());
            case "answer" -> onAnswer(node, message);
            default -> LOG.debug("[{}] ignored a message of a newer build from={}", local.name(), node);
        }
    }

    private void view(String id, String group) {
        if (viewing >= PENDING_MAX) {
            return;
        }
        viewing++;
        ActorRef requester = getSender();
        ActorRef self = getSelf();
        ObjectNode answer = message("answer").put("id", id);
        CompletableFuture.completedStage(group).thenCompose(local::view).whenComplete((view, failure) -> {
            if (failure == null) {
                answer.set("view", view);
            } else {
                answer.put("error", ApiException.of(failure).getMessage());
            }
            self.tell(new Viewed(requester, answer), self);
        });
    }

    private void onViewed(Viewed viewed) {
        viewing--;
        viewed.requester().tell(viewed.answer().toString(), getSelf());
    }

    private void onAnswer(String node, JsonNode answer) {
        Ask ask = asked.remove(answer.path("id").asText());
        if (ask == null || !ask.node().equals(node)) {
            return;
        }
        if (answer.path("view").isObject()) {
            ask.view().complete(answer.path("view"));
        } else {
            ask.view()
                    .completeExceptionally(
                            ApiException.failed(answer.path("error").asText()));
        }
    }

    private void onServesAt(ServesAt serves) {
        url = serves.url();
        greetings.clear();
    }

    private void onTick() {
        ticks++;
        asked.values().removeIf(ask -> ask.view().isDone());
        Set<String> members = NodeMetrics.of(Adapter.toTyped(system)).members();
        greetings.keySet().retainAll(members);
        for (String node : members) {
            if (!node.equals(local.name())) {
                greet(node, greetings.computeIfAbsent(node, name -> new Greeting()));
            }
        }
    }

    /**
     * Repeats the greeting, ever less often, until it is answered. A node that restarts or moves sends its own. Looks
     * up an address only to use it, because a lookup of an unreachable node starts a round of discovery.
     */
    private void greet(String node, Greeting greeting) {
        if (greeting.answered || ticks < greeting.dueTick) {
            return;
        }
        directory.addressOf(node).ifPresent(address -> {
            greeting.dueTick = ticks + greeting.pauseTicks;
            greeting.pauseTicks = Math.min(2 * greeting.pauseTicks, GREETING_TICKS_MAX);
            send(address, message("hello"));
        });
    }

    private void welcomedBy(String node) {
        Greeting greeting = greetings.get(node);
        if (greeting != null) {
            greeting.answered = true;
        }
    }

    private ObjectNode message(String type) {
        return Documents.object().put("type", type).put("node", local.name()).put("url", url);
    }

    private void send(String address, ObjectNode message) {
        system.actorSelection("pekko://" + system.name() + "@" + address + "/system/" + NAME)
                .tell(message.toString(), getSelf());
    }
}
