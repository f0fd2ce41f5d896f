package io.murmuration.examples.bank.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Indexed;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.examples.bank.ledger.Ledger;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Streams this node's view of the group as server-sent events. It polls the replica four times a second, and sends the
 * view when it has changed.
 */
public final class EventStream {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration WINDOW_WITHIN = Duration.ofMillis(300);
    private static final Duration HEARTBEAT_EACH = Duration.ofSeconds(5);
    private static final String HEARTBEAT = ":\n\n";

    private final Supplier<CompletionStage<ObjectNode>> source;
    private final SharedKillSwitch end = KillSwitches.shared("bank-events");

    /**
     * Creates the stream of one node.
     *
     * @param bank this node's replica
     * @param diskBytes this node's disk usage; must be quick
     */
    public EventStream(Replica<Ledger> bank, LongSupplier diskBytes) {
        this(() -> bank.status()
                .thenCompose(status -> window(bank).handle((window, failure) -> view(status, diskBytes, window))));
    }

    EventStream(Supplier<CompletionStage<ObjectNode>> source) {
        this.source = source;
    }

    /** Ends all streams, so that the node can stop. */
    public void close() {
        end.shutdown();
    }

    HttpResponse response() {
        Source<ByteString, NotUsed> bytes = views().map(view -> "event: status\ndata: " + view + "\n\n")
                .keepAlive(HEARTBEAT_EACH, () -> HEARTBEAT)
                .via(end.flow())
                .map(ByteString::fromString);
        return HttpResponse.create()
                .withEntity(HttpEntities.create(MediaTypes.TEXT_EVENT_STREAM.toContentType(), bytes));
    }

    private Source<String, NotUsed> views() {
        return Source.tick(Duration.ZERO, POLL_INTERVAL, NotUsed.notUsed())
                .mapMaterializedValue(cancellable -> NotUsed.notUsed())
                .mapAsync(1, tick -> view())
                .statefulMapConcat(() -> {
                    String[] last = {""};
                    return view -> {
                        boolean changed = !view.isEmpty() && !view.equals(last[0]);
                        last[0] = view;
                        return changed ? List.of(view) : List.of();
                    };
                });
    }

    private CompletionStage<String> view() {
        return source.get().thenApply(Json::text).exceptionally(failure -> "");
    }

    /** Times out early, so that a stuck state machine is reported promptly, without its window. */
    private static CompletionStage<Indexed<Ledger.Window>> window(Replica<Ledger> bank) {
        return bank.readLocal(Ledger::window)
                .toCompletableFuture()
                .copy()
                .orTimeout(WINDOW_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
    }

    static ObjectNode view(Status status, LongSupplier diskBytes, @Nullable Indexed<Ledger.Window> window) {
        ObjectNode view = Json.object();
        view.put("group", status.group()).put("groupId", status.groupId()).put("node", status.node());
        view.put("role", status.role()).put("term", status.term()).put("leader", status.leader());
        view.put("last", status.last()).put("durable", status.durable());
        view.put("commit", status.commit()).put("applied", status.applied());
        view.put("logBytes", status.logBytes()).put("diskBytes", diskBytes.getAsLong());
        status.members().forEach(view.putArray("members")::add);
        status.outgoing().forEach(view.putArray("outgoing")::add);
        status.learners().forEach(view.putArray("learners")::add);
        view.put("change", status.change());
        ObjectNode matched = view.putObject("matched");
        new TreeMap<>(status.matched()).forEach(matched::put);
        view.put("why", status.problem());
        if (window != null) {
            view.putObject("window")
                    .put("payments", window.value().payments())
                    .put("reachesBackSeconds", window.value().millis() / 1000);
        }
        return view;
    }
}
