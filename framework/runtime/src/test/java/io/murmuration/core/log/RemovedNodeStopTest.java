package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.append;
import static io.murmuration.core.log.Logs.entries;
import static io.murmuration.core.log.Logs.follower;
import static io.murmuration.core.log.Logs.id;
import static io.murmuration.core.log.Logs.members;
import static io.murmuration.core.log.Logs.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.disk.LogDiskBudget;
import io.murmuration.actor.driver.LogDriver;
import io.murmuration.actor.driver.ReplicaHost;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RemovedNodeStopTest {
    @Test
    void onlyARemovedNodeStopsWithoutWaitingForItsMachine() {
        ReplicatedLog log = follower(1, entries(1, 1));
        List<Object> told = new ArrayList<>();
        ReplicaHost host = (ReplicaHost) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReplicaHost.class}, (proxy, method, arguments) -> {
                    told.addAll(arguments == null ? List.of() : List.of(arguments));
                    return 0L;
                });
        LogDriver driver = new LogDriver(
                new ReplicaId("g", Logs.GATEWAY_ID, peer("f")),
                log,
                new EvictionShares(1 << 20, () -> 0),
                new LogDiskBudget(Long.MAX_VALUE),
                host);
        driver.receive(new LogMessage.NoteCommit(0));
        assertThat(told).doesNotContain(new GroupMessage.CommitNoted());

        Entry removal = new Entry(id(2, 1), 0, new Payload.MembersSet(members("l", "x")));
        log.receive(peer("l"), append(1, 1, id(1, 1), List.of(removal), 2), 0);
        driver.receive(new LogMessage.NoteCommit(0));

        assertThat(told).contains(new GroupMessage.CommitNoted());
    }
}
