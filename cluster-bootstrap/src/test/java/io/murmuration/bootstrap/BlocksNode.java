package io.murmuration.bootstrap;

import com.sun.management.GarbageCollectorMXBean;
import io.murmuration.Group;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.Replica;
import io.murmuration.testkit.jvm.JvmChild;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** A node in a child JVM with one {@link Blocks} group. The parent sends it commands, reads and load. */
final class BlocksNode {
    /** The padding of each addition. */
    private static final String PADDING = "x".repeat(Integer.getInteger("padding", 0));

    private final Replica<Blocks> blocks;
    private final Flood flood;

    private BlocksNode(Replica<Blocks> blocks) {
        this.blocks = blocks;
        this.flood = new Flood(blocks);
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            Blocks.Lot lot =
                    Blocks.Lot.valueOf(System.getProperty("lot", "fair").toUpperCase(Locale.ROOT));
            BlocksNode child = new BlocksNode(node.start(Group.of("blocks", Blocks.machine(lot))));
            JvmChild.serve(child::answer);
            JvmChild.ready("");
        });
    }

    private CompletionStage<String> answer(String request) {
        String[] words = request.split(" ", -1);
        return switch (words[0]) {
            case "add" -> blocks.ask(new Blocks.Add(words[1], PADDING)).handle(BlocksNode::outcome);
            case "keep" -> keep(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            case "draw" -> draw(Integer.parseInt(words[1]));
            case "read" ->
                blocks.readIndexed(Blocks::toString, Duration.ofSeconds(10))
                        .thenApply(read -> read.index() + " " + read.value());
            case "local" -> blocks.readLocal(Blocks::toString).thenApply(read -> read.index() + " " + read.value());
            case "sum" -> blocks.readLocal(Blocks::blocks).thenApplyAsync(read -> sum(read.value()));
            case "leader" -> blocks.status().thenApply(status -> String.valueOf(status.leader()));
            case "status" -> blocks.status().thenApply(Object::toString);
            case "verify" ->
                blocks.admin()
                        .verify(TallyNodes.LONG)
                        .thenApply(result -> result.hashes().keySet() + " " + result.unanswered());
            case "snapshot" -> done(blocks.admin()::requestSnapshot);
            case "reseed" -> done(blocks.admin()::reseed);
            case "flood" -> done(() -> flood.begin(Integer.parseInt(words[1]), Integer.parseInt(words[2])));
            case "ebb" -> flood.end();
            case "heap" -> CompletableFuture.supplyAsync(BlocksNode::heap);
            default -> throw new IllegalArgumentException("Unknown request: " + request);
        };
    }

    private static CompletionStage<String> done(Runnable act) {
        act.run();
        return CompletableFuture.completedFuture("done");
    }

    /** Sends a few at a time, because pending commands take memory in the Gateway. */
    private CompletionStage<String> keep(int count, int bytes) {
        CompletableFuture<String> kept = new CompletableFuture<>();
        keep(new Random(count * 31L + bytes), count, bytes, kept);
        return kept;
    }

    private void keep(Random random, int left, int bytes, CompletableFuture<String> kept) {
        if (left == 0) {
            kept.complete("kept");
            return;
        }
        int now = Math.min(left, 16);
        CompletableFuture<?>[] open = new CompletableFuture<?>[now];
        for (int i = 0; i < now; i++) {
            byte[] block = new byte[bytes];
            random.nextBytes(block);
            for (int at = 0; at < bytes; at++) {
                block[at] = (byte) (block[at] & 0x7f);
            }
            open[i] = blocks.ask(new Blocks.Keep(block)).toCompletableFuture();
        }
        var _ = CompletableFuture.allOf(open).whenCompleteAsync((none, failure) -> {
            if (failure == null) {
                keep(random, left - now, bytes, kept);
            } else {
                kept.completeExceptionally(failure);
            }
        });
    }

    /** Sends the requested number of picks, a few at a time. One with an unknown outcome also counts. */
    private CompletionStage<String> draw(int left) {
        if (left == 0) {
            return CompletableFuture.completedFuture("drawn");
        }
        int now = Math.min(left, 64);
        CompletableFuture<?>[] open = new CompletableFuture<?>[now];
        for (int i = 0; i < now; i++) {
            open[i] = blocks.ask(new Blocks.Draw(List.of("anna", "bela", "cleo", "dora")))
                    .toCompletableFuture();
        }
        return CompletableFuture.allOf(open).exceptionally(failure -> null).thenComposeAsync(none -> draw(left - now));
    }

    /** Computed from the blocks' contents, to verify that they were restored intact. */
    private static String sum(List<String> kept) {
        CRC32C sum = new CRC32C();
        kept.forEach(block -> sum.update(block.getBytes(StandardCharsets.US_ASCII)));
        return kept.size() + " " + Long.toHexString(sum.getValue());
    }

    /**
     * The size of the live heap, as the serial collector recorded it at the end of a full collection. The heap's
     * current usage would include what other threads have allocated since.
     */
    private static String heap() {
        GarbageCollectorMXBean full = ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream()
                .filter(collector -> collector.getName().equals("MarkSweepCompact"))
                .findFirst()
                .orElseThrow();
        // The JVM skips the collection while a thread is in a critical native call.
        for (long before = full.getCollectionCount(); full.getCollectionCount() == before; ) {
            System.gc();
        }
        Map<String, MemoryUsage> after = full.getLastGcInfo().getMemoryUsageAfterGc();
        return String.valueOf(Stream.of(full.getMemoryPoolNames())
                .mapToLong(pool -> after.get(pool).getUsed())
                .sum());
    }

    private static String outcome(Long count, Throwable failure) {
        Throwable cause = failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
        if (cause == null) {
            return "done " + count;
        } else if (cause instanceof NotAppliedException) {
            return "not-applied " + cause;
        } else if (cause instanceof OutcomeUnknownException) {
            return "unknown " + cause;
        }
        return "failed " + cause;
    }
}
