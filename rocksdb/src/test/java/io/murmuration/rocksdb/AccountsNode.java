package io.murmuration.rocksdb;

import static io.murmuration.rocksdb.Balances.LONG;
import static io.murmuration.rocksdb.Balances.join;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Entities;
import io.murmuration.rocksdb.Account.Balance;
import io.murmuration.rocksdb.Account.CloseLater;
import io.murmuration.rocksdb.Account.Deposit;
import io.murmuration.rocksdb.Account.Transfer;
import io.murmuration.testkit.jvm.JvmChild;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** A node in a child JVM with a group of accounts, which answers the requests of an {@link AccountsCluster}. */
final class AccountsNode {

    static final String GROUP = "accounts";

    /** A load is repeated on another node if this one cannot serve it. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(3);

    private static final int NOTE_BYTES = 6_000;

    private final Replica<Entities<Account>> replica;
    private final Path ballast;

    private AccountsNode(MurmurationNode node) {
        replica = node.start(Group.of(GROUP, Account.machine()));
        ballast = Path.of(node.system().settings().config().getString("murmuration.data-dir"), "tables", ".ballast");
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, started -> {
            AccountsNode node = new AccountsNode(started);
            ExecutorService threads = Executors.newCachedThreadPool();
            JvmChild.serve(request ->
                    CompletableFuture.supplyAsync(() -> String.valueOf(node.answer(request.split(" ", -1))), threads));
            JvmChild.ready("");
        });
    }

    private Object answer(String[] words) {
        return switch (words[0]) {
            case "load" -> load(Long.parseLong(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]));
            case "read" -> join(replica.query(new Balance("account-0"), LONG));
            case "lead" -> join(replica.admin().transferLeadership(words[1], LONG));
            case "snapshot" -> join(replica.admin().snapshot(LONG));
            case "pending" -> join(replica.status().thenApply(status -> status.timers() + status.effects()));
            case "problem" -> join(replica.status().thenApply(status -> status.role() + ": " + status.problem()));
            case "verify" ->
                join(replica.admin()
                        .verify(LONG)
                        .thenApply(
                                result -> result.consistent() ? result.hashes().size() + " agree" : result));
            case "balances" ->
                Balances.read(replica).entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
            case "fill" -> fill();
            case "free" -> ballast.toFile().delete();
            default -> throw new IllegalArgumentException("Unknown request: " + words[0]);
        };
    }

    private String load(long seed, long from, long until) {
        LongStream.range(from, until)
                .mapToObj(number -> perform(Operation.of(seed, number)))
                .toList()
                .forEach(Balances::join);
        return "done";
    }

    private CompletionStage<?> perform(Operation step) {
        String key = "step-" + step.number();
        return switch (step.kind()) {
            case DEPOSIT -> replica.ask(key, new Deposit(step.account(), step.amount(), note(step)), COMMAND_TIMEOUT);
            case TRANSFER ->
                replica.ask(key, new Transfer(step.account(), step.other(), step.amount()), COMMAND_TIMEOUT);
            case VISIT ->
                replica.ask(key, new Deposit(step.account(), step.amount(), ""), COMMAND_TIMEOUT)
                        .thenCompose(opened -> replica.ask(
                                key + "-close",
                                new CloseLater(step.account(), Duration.ofSeconds(2)),
                                COMMAND_TIMEOUT));
        };
    }

    /** It cannot be compressed, so that writing it takes time and space. */
    private static String note(Operation step) {
        byte[] bytes = new byte[NOTE_BYTES];
        new Random(step.amount()).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Takes all free space of the volume at {@code tables}, unless that is too large to be one of a test. */
    private String fill() {
        byte[] block = new byte[4 << 10];
        try (OutputStream out = Files.newOutputStream(ballast, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (int written = 0; written < 256 << 20; written += block.length) {
                out.write(block);
            }
            return "not full";
        } catch (IOException full) {
            return full.toString();
        }
    }
}
