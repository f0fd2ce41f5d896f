package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.GroupClient;
import io.murmuration.PendingWork;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.compatibility.release.Treasury.Book;
import io.murmuration.compatibility.release.Treasury.Wallet;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.Page;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * What a release held in the {@link Treasury} at one time, and what it still owed. It is stored as JSON beside the
 * data, so the component names must not change.
 *
 * @param time an argument of {@code restore --until} that gives this state
 * @param pending the bookings that timers, effects and sent commands have yet to make
 * @param setAside the bookings that wait for an operator
 * @param calls the HTTP requests with an idempotency key
 */
record TreasuryRecording(
        String time,
        Map<String, Wallet> wallets,
        List<Book> pending,
        List<Book> setAside,
        List<CardsRecording.Call> calls) {
    /** Each is in a shard of its own. */
    static final List<String> TENANTS = List.of("acme", "globex");

    static final String CALLER = "auditor/\u5927\u536b";

    private static final ObjectMapper JSON = new ObjectMapper();

    static TreasuryRecording read(Path directory, String name) throws IOException {
        return JSON.readValue(directory.resolve(name + ".json").toFile(), TreasuryRecording.class);
    }

    void write(Path directory, String name) throws IOException {
        JSON.writerWithDefaultPrettyPrinter()
                .writeValue(directory.resolve(name + ".json").toFile(), this);
    }

    static URI serve(MurmurationNode node, GroupClient client) {
        return HttpApi.of(node.system(), client)
                .command(Book.class)
                .authenticating(request -> Optional.of(CALLER))
                .recordingCallers()
                .bind()
                .uri();
    }

    static Map<String, Wallet> walletsOf(GroupClient client) {
        Map<String, Wallet> wallets = new TreeMap<>();
        for (String tenant : TENANTS) {
            Page<Wallet> page = join(client.query(new Treasury.Wallets(tenant)));
            assertThat(page.next()).isEmpty();
            page.entries().forEach(entry -> wallets.put(entry.key(), entry.entity()));
        }
        return wallets;
    }

    /** The pending work of each shard, on the first node. */
    static List<PendingWork> workOf(FixtureCluster cluster) {
        return shards().stream()
                .map(group -> cluster.replicas(group).get(0).admin().pendingWork())
                .toList();
    }

    static List<PendingWork.Timer> timersOf(FixtureCluster cluster) {
        return workOf(cluster).stream()
                .flatMap(work -> join(work.timers(null, PendingWork.PAGE_MAX)).items().stream())
                .toList();
    }

    static List<String> shards() {
        return IntStream.range(0, Treasury.SHARDS)
                .mapToObj(Treasury.service()::groupName)
                .toList();
    }
}
