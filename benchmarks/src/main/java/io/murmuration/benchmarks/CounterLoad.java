package io.murmuration.benchmarks;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.benchmarks.measure.ClosedLoop;
import io.murmuration.benchmarks.measure.OpenLoop;
import io.murmuration.benchmarks.measure.Recorder;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Generates load in the current process and reports the result. Thread-safe. */
public final class CounterLoad {
    /** The setting for the number of groups. */
    public static final String GROUPS = "benchmark.groups";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<Target> groups;

    private CounterLoad(List<Target> groups) {
        this.groups = groups;
    }

    /** The ways in which this process can call one group. */
    private record Target(GroupClient client, Supplier<CompletionStage<?>> read, Supplier<CompletionStage<?>> local) {}

    /** Adds to the counter. The padding brings the command to a realistic size. */
    @SuppressWarnings("ArrayRecordComponent") // Encoded, never compared.
    record Add(long amount, byte[] padding) implements Command<Long> {}

    /** Reads the counter. */
    record Count() implements Query<Long> {}

    static StateMachine<Long> machine() {
        return StateMachine.startingFrom(0L)
                .fold(Add.class, (count, add) -> count + add.amount())
                .answering(Count.class, (count, asked) -> count)
                .covering(Add.class, Count.class);
    }

    /** The names of the groups. */
    public static List<String> groups(Config settings) {
        return IntStream.rangeClosed(1, settings.getInt(GROUPS))
                .mapToObj(number -> "counter-" + number)
                .toList();
    }

    /** Creates the generator for a process with replicas. */
    static CounterLoad on(List<Replica<Long>> replicas) {
        return new CounterLoad(replicas.stream()
                .map(replica -> new Target(
                        replica, () -> replica.read(count -> count), () -> replica.readLocal(count -> count)))
                .toList());
    }

    /** Creates the generator for a process without replicas. */
    static CounterLoad from(List<GroupClient> clients) {
        return new CounterLoad(clients.stream()
                .map(client -> new Target(client, () -> client.query(new Count()), () -> {
                    throw new IllegalStateException("A process without a replica has no state to read.");
                }))
                .toList());
    }

    /**
     * Runs a load.
     *
     * @param request the workload, as encoded by {@link #request}
     * @return the result as JSON
     */
    CompletionStage<String> run(String request) {
        String[] words = request.split(" ", -1);
        Operation operation = Operation.of(words[0]);
        Add add = new Add(1, new byte[Integer.parseInt(words[2])]);
        AtomicInteger turn = new AtomicInteger();
        Supplier<CompletionStage<?>> next = () -> next(operation, add, turn.getAndIncrement());
        Duration time = Duration.ofMillis(Long.parseLong(words[3]));
        long perSecond = Long.parseLong(words[4]);
        CompletionStage<Recorder.Measured> measured = perSecond == 0
                ? new ClosedLoop(next).run(Integer.parseInt(words[1]), time)
                : new OpenLoop(next).run(perSecond, time);
        return measured.thenApply(CounterLoad::json);
    }

    /** Encodes a workload for {@link #run}. {@code perSecond} is 0 for a closed loop. */
    static String request(Operation operation, int outstanding, int payload, Duration time, long perSecond) {
        return operation.name() + " " + outstanding + " " + payload + " " + time.toMillis() + " " + perSecond;
    }

    private CompletionStage<?> next(Operation operation, Add add, int number) {
        // Shift by one every 100 requests, so that with 100 groups no group gets only reads.
        Target group = groups.get(Math.floorMod(number + number / 100, groups.size()));
        if (!operation.reads(number)) {
            return group.client().ask(add);
        }
        return operation.local() ? group.local().get() : group.read().get();
    }

    public static String json(Recorder.Measured measured) {
        try {
            return JSON.writeValueAsString(measured);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot write the result as JSON.", e);
        }
    }
}
