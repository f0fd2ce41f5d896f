package io.murmuration.actor.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class BackupLeasesTest {
    private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
    private final ManualTime time = ManualTime.get(kit.system());
    private final BackupLeases leases =
            new BackupLeases(kit.system().classicSystem().scheduler(), Runnable::run);
    private final List<Integer> released = new ArrayList<>();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aBackupIsReleasedAfterFiveMinutes() {
        leases.add(1, () -> released.add(1));

        time.timePasses(Duration.ofSeconds(299));
        assertThat(released).isEmpty();
        time.timePasses(Duration.ofSeconds(2));
        assertThat(released).containsExactly(1);
    }

    @Test
    void aFifthBackupReleasesTheOldest() {
        IntStream.rangeClosed(1, 6).forEach(number -> leases.add(1, () -> released.add(number)));

        assertThat(released).containsExactly(1, 2);
    }
}
