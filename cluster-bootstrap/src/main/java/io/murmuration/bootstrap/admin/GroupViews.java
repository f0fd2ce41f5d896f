package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Collects every member's own view of one group, and keeps the last view of each. Thread-safe. */
final class GroupViews {
    private static final long WAIT_MILLIS = 900;
    private static final int NODES_MAX = 64;

    private final String group;
    private final String self;
    private final Function<String, CompletionStage<JsonNode>> source;
    private final Executor executor;
    /** At most {@link #NODES_MAX}. */
    private SortedMap<String, NodeView> nodes = new TreeMap<>();

    /** {@code source} requests the view of a node, as {@link NodeView} describes. */
    GroupViews(String group, String self, Function<String, CompletionStage<JsonNode>> source, Executor executor) {
        this.group = group;
        this.self = self;
        this.source = source;
        this.executor = executor;
    }

    /** Completes within a second. It starts with this node and these members, and adds those that their views name. */
    CompletionStage<ObjectNode> collect(List<String> members) {
        return collectFrom(Stream.concat(Stream.of(self), members.stream()).toList());
    }

    /** Like {@link #collect}, on a node that has no replica of the group. */
    CompletionStage<ObjectNode> collectFrom(List<String> members) {
        long since = System.nanoTime();
        return refresh(members, new HashSet<>(), since).thenApply(done -> document(members, since));
    }

    /** Each answer may name more nodes, which are then asked without waiting for the other answers. */
    private synchronized CompletableFuture<Void> refresh(List<String> members, Set<String> asked, long since) {
        long leftMillis = WAIT_MILLIS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
        List<CompletableFuture<Void>> answers = new ArrayList<>();
        named(members).forEach((node, view) -> {
            if (leftMillis > 0 && asked.add(node)) {
                answers.add(view.refresh()
                        .copy()
                        .completeOnTimeout(null, leftMillis, TimeUnit.MILLISECONDS)
                        .thenComposeAsync(done -> refresh(members, asked, since), executor));
            }
        });
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new));
    }

    /** Returns the nodes to show, and forgets all others. */
    private SortedMap<String, NodeView> named(List<String> members) {
        SortedMap<String, NodeView> named = new TreeMap<>();
        Deque<String> open = new ArrayDeque<>(members);
        while (!open.isEmpty() && named.size() < NODES_MAX) {
            String node = open.removeFirst();
            if (!named.containsKey(node)) {
                NodeView view = nodes.computeIfAbsent(node, name -> new NodeView(name, () -> source.apply(name)));
                named.put(node, view);
                open.addAll(view.names());
            }
        }
        nodes = new TreeMap<>(named);
        return named;
    }

    private synchronized ObjectNode document(List<String> members, long since) {
        ObjectNode json = Documents.object().put("group", group).put("node", self);
        ArrayNode views = json.putArray("views");
        named(members).values().forEach(view -> views.add(view.document(self, since)));
        return json;
    }
}
