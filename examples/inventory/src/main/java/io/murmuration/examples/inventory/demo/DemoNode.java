package io.murmuration.examples.inventory.demo;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.inventory.Inventory;
import io.murmuration.examples.inventory.Inventory.Confirm;
import io.murmuration.examples.inventory.Inventory.Expire;
import io.murmuration.examples.inventory.Inventory.Reserve;
import io.murmuration.examples.inventory.Inventory.Restock;
import io.murmuration.examples.inventory.Inventory.Shipped;
import io.murmuration.examples.inventory.Service;
import io.murmuration.examples.inventory.demo.Evidence.Entry;
import io.murmuration.examples.inventory.demo.Evidence.Kind;
import io.murmuration.machine.Changed;
import io.murmuration.machine.Meta;
import io.murmuration.testkit.jvm.JvmChild;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Sink;

/** A node of the service that also answers the demo's questions, and exits with the demo. */
record DemoNode(MurmurationNode node, Replica<Inventory> inventory) {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** Marks the end of the evidence, at the same index on every node. */
    private static final Restock END = new Restock("end-of-demo", 1);

    public static void main(String[] options) {
        CompletableFuture<DemoNode> started = new CompletableFuture<>();
        JvmChild.serve(question -> started.thenCompose(node -> node.answer(question)));
        MurmurationNode.run(options, node -> started.complete(new DemoNode(node, Service.start(node))));
        JvmChild.ready("");
    }

    private CompletionStage<String> answer(String question) {
        return switch (question) {
            case "role" -> inventory.status().thenApply(status -> status.role());
            case "open" ->
                inventory.read(state -> String.valueOf(state.reservations().size()));
            case "log" -> inventory.ask(END.item(), END).thenCompose(marked -> log());
            default -> throw new IllegalArgumentException("Unknown question: " + question);
        };
    }

    /** The demo is too short for a snapshot, so the history begins with the first command even after a restart. */
    private CompletionStage<String> log() {
        return inventory
                .watch(1)
                .takeWhile(change -> !change.command().equals(END))
                .map(DemoNode::entry)
                .runWith(Sink.seq(), node.system())
                .thenApply(entries -> JSON.valueToTree(entries).toString());
    }

    private static Entry entry(Changed change) {
        Object command = change.command();
        if (command instanceof Reserve reserve) {
            UUID id = change.meta().id();
            return entry(
                    change, Kind.RESERVE, id, reserve.quantity(), reserve.hold().toMillis());
        } else if (command instanceof Confirm confirm) {
            return entry(change, Kind.CONFIRM, confirm.id(), 0, 0);
        } else if (command instanceof Expire expire) {
            return entry(change, Kind.EXPIRE, expire.id(), 0, 0);
        } else if (command instanceof Shipped shipped) {
            return entry(change, Kind.SHIPPED, shipped.id(), 0, 0);
        }
        return entry(change, Kind.RESTOCK, change.meta().id(), ((Restock) command).quantity(), 0);
    }

    private static Entry entry(Changed change, Kind kind, UUID id, int quantity, long holdMillis) {
        Meta meta = change.meta();
        boolean accepted = !(change.outcome() instanceof Changed.Rejected);
        long time = meta.time().toEpochMilli();
        long elapsed = meta.elapsed().toMillis();
        return new Entry(kind, id.toString(), accepted, quantity, holdMillis, meta.term(), time, elapsed);
    }
}
