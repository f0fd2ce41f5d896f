package io.murmuration.testkit.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.testkit.sim.node.Trace;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Follows one transfer from shard 0 to shard 1 through both logs. */
final class SourcesTest {
    private static final Duration T = Duration.ofMillis(500);
    private static final Duration LONG = T.multipliedBy(40);
    private static final Source ANN = new Source.Caller("ann");

    private final Accounts bank = new Accounts(1);
    private final ServiceSimulation simulation = new ServiceSimulation(
            new ServiceRun(
                    bank.service(), Map.of(), null, List.of(), List.of(), bank, null, 3, 3, 1, 0, Set.of(), T, T),
            new Trace(null));
    private final Operator operator =
            new Operator(simulation, simulation.engine().random("script"));
    private final SimProcess first = simulation.process("n1");

    @Test
    void eachEntryNamesItsCauseAlsoWhenARestoredShardSendsADuplicate() {
        start();
        UUID pause = new UUID(1, 1);
        var paused = first.service().admin().pauseDeliveries(pause, LONG, LONG);
        pass(2);
        assertThat(paused).isCompleted();
        assertThat(transfer("ann")).isCompleted();
        Source.Dependency sent = lastNaming(0, ANN);
        operator.leader(0).api().admin().requestSnapshot();
        pass(4);
        Operator.Backup backup = operator.backup(operator.leader(0));
        first.service().admin().resumeDeliveries(pause, LONG);
        pass(6);
        Source.Dependency received = lastNaming(1, sent);
        assertThat(sources(0).values()).endsWith(received);

        simulation.nodes().forEach(operator::restart);
        operator.replicas(0).forEach(node -> node.disk().wipe());
        operator.restore(backup, simulation.nodes(), 0);
        simulation.checker().rewrites(0, true);
        pass(60);

        UUID restored = operator.leader(0).groupId();
        Source.Dependency duplicate = lastNaming(1, new Source.Dependency(restored, sent.index()));
        assertThat(restored).isNotEqualTo(sent.group());
        assertThat(duplicate.index()).isGreaterThan(received.index());
        assertThat(sources(0).values()).containsExactly(duplicate);
        assertCreditedOnce();
    }

    private void start() {
        simulation.engine().calm();

        simulation.nodes().forEach(SimProcess::start);
        pass(30);
    }

    private CompletionStage<?> transfer(String caller) {
        var asked = new TracedService.Asked(1, 0, new Accounts.Transfer(accountIn(0), accountIn(1), 5), caller);
        var reply = first.service().ask("key", asked.fromCaller());
        pass(4);
        return reply;
    }

    private void assertCreditedOnce() {
        var read = first.service().query(new TracedService.Look(1, new Accounts.Balance(accountIn(1))));
        pass(2);
        assertThat(read.thenApply(TracedService.Answer::reply)).isCompletedWithValue(5L);
    }

    private String accountIn(int shard) {
        return IntStream.range(0, 100)
                .mapToObj(number -> "a" + number)
                .filter(name -> bank.service().shardOf(name) == shard)
                .findFirst()
                .orElseThrow();
    }

    private Source.Dependency lastNaming(int shard, Source source) {
        Map<Long, Source> sources = sources(shard);
        assertThat(sources).containsValue(source);
        sources.values().retainAll(Set.of(source));
        return new Source.Dependency(operator.leader(shard).groupId(), Collections.max(sources.keySet()));
    }

    /** By index, in the leader's journal. */
    private Map<Long, Source> sources(int shard) {
        Map<Long, Source> sources = new LinkedHashMap<>();
        for (Entry entry : Operator.journal(operator.leader(shard)).entries()) {
            Source source = entry.payload() instanceof Payload.Proposed proposed
                    ? SourcedCommand.sourceOf(proposed.command())
                    : entry.payload() instanceof Payload.EffectCompleted completed ? completed.receiver() : null;
            if (source != null) {
                sources.put(entry.index(), source);
            }
        }
        return sources;
    }

    private void pass(int timeouts) {
        simulation.engine().runFor(timeouts * T.toNanos());
    }
}
