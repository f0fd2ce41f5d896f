package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.table.ChangesBudget;
import io.murmuration.actor.table.TableFiles;
import io.murmuration.core.apply.rows.RowKeys;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.KeyPrefixes;
import io.murmuration.testkit.sim.disk.SimDisk;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** How often a leader and its follower read the rows of idempotency keys from their disks. */
final class KeyReadsTest {
    private static final int KEY_MILLIS = 640;

    record Add(String key) implements Command<Void> {}

    private final StateMachine<?> folds = Entities.startingFrom(0, Add.class, Add::key)
            .on(Add.class, (sum, add, meta) -> Applied.of(sum + 1))
            .retainingKeys(Duration.ofMillis(KEY_MILLIS))
            .build();
    private final ChangesBudget budget = new ChangesBudget(256 << 10);
    private final List<String> leaderReads = new ArrayList<>();
    private final List<String> followerReads = new ArrayList<>();
    private final LoneLeader leader = replica(leaderReads);

    /** It begins with the same log, and then only applies the leader's entries. */
    private final LoneLeader follower = replica(followerReads);

    private long sequence;

    private LoneLeader replica(List<String> reads) {
        TableFiles files = recording(TableFiles.class, new SimDisk().tables().open(), reads);
        LoneLeader replica = new LoneLeader(folds, budget, files);
        replica.restart(folds);
        return replica;
    }

    /** Records the name of each method that is called for a row of a key. */
    private static <T> T recording(Class<T> type, T target, List<String> reads) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
            if (args != null
                    && args[0] instanceof byte[] row
                    && row.length > 2
                    && row[0] == KeyPrefixes.NO_ENTITY
                    && (row[1] == KeyPrefixes.KEY || row[1] == KeyPrefixes.KEY_BY_NAME)) {
                reads.add(method.getName());
            }
            Object result = method.invoke(target, args);
            return result instanceof TableFiles.Table table ? recording(TableFiles.Table.class, table, reads) : result;
        }));
    }

    private Payload proposed(String... spellings) {
        KeyedCommand keyed = new KeyedCommand(List.of(spellings), 1, leader.codec.encode(new Add("a")));
        sequence++;
        return new Payload.Proposed(1, sequence, sequence, keyed.wrapped());
    }

    private void ask(String... spellings) {
        leader.commit(proposed(spellings));
        leader.log
                .subList((int) follower.machine.applied().index(), leader.log.size())
                .forEach(follower::apply);
    }

    private void assertApplied(int commands) {
        assertThat(((Entities<?>) leader.machine.state()).find("a").orElseThrow())
                .isEqualTo(commands);
        assertThat(follower.machine.managed()).isEqualTo(leader.machine.managed());
    }

    @Test
    void onlyTheDryRunReadsEachSpellingOfANewKey() {
        ask("a");
        ask("b", "'b'");
        ask("c", "'c'", "''c''");

        assertThat(leaderReads).hasSize(1 + 2 + 3);
        assertThat(followerReads).isEmpty();
        assertApplied(3);
    }

    @Test
    void sixtyFourKeysExpireWithOneScan() {
        for (int n = 0; n < 3 * KEY_MILLIS; n++) {
            if (n == 2 * KEY_MILLIS) {
                leaderReads.clear();
                followerReads.clear();
            }
            leader.pass(1);
            ask("k" + n);
        }

        assertThat(followerReads).containsOnly("range").hasSize(KEY_MILLIS / 64);
        assertThat(leaderReads).as("with its dry runs").hasSize(KEY_MILLIS + 2 * KEY_MILLIS / 64);
        assertThat(follower.view().keys()).isEqualTo(KEY_MILLIS + 1);
        assertApplied(3 * KEY_MILLIS);
    }

    @Test
    void manyGroupsReadFewerKeysAhead() {
        for (int groups = 2; groups < 16; groups++) {
            budget.join();
        }
        long most = 0;
        for (int n = 0; n < 200; n++) {
            leader.pass(KEY_MILLIS / 100);
            ask("k" + n);
            most = Math.max(most, ((RowKeys) follower.machine.appliedState().managed().keys).cachedBytes());
        }

        assertThat(most).as("a sixteenth of 16 KiB, and one key").isBetween(1_024L, 1_130L);
        assertApplied(200);
    }

    @Test
    void theNextLeaderRecognizesARetry() {
        ask("a", "'a'");
        leader.restart(folds);
        leader.winNextTerm();
        ask("'a'", "a");

        assertApplied(1);
    }

    @Test
    void aKeyThatIsUsedAgainBeforeItsRowsAreDeletedOutlivesThem() {
        for (int n = 0; n < 20; n++) {
            ask("k" + n);
        }
        leader.pass(KEY_MILLIS + 1);
        ask("new");
        for (int retry = 0; retry < 5; retry++) {
            ask("k19");
        }

        assertThat(follower.view().keys()).isEqualTo(2);
        assertApplied(22);
    }

    @Test
    void aPostponedCommandExpiresNoKeyForOneWithAnEarlierTimestamp() {
        ask("a");
        Entry late = new Entry(new EntryId(leader.log.size() + 1, 1), 2 * KEY_MILLIS, proposed("b"));
        var older = new VoterTypes.Voter("n2", Set.of(Integer.class.getName()), Set.of(), false);
        leader.tasks.dryRun(
                new DryRun(0, List.of(late), true, true, new VoterTypes(List.of(older), List.of(), false, true)));
        leader.step();

        leader.commit(new Payload.NoOp());
        ask("a");

        assertApplied(1);
    }
}
