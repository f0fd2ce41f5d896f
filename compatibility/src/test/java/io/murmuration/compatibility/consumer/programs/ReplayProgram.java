package io.murmuration.compatibility.consumer.programs;

import io.murmuration.testkit.ReplayTestKit;
import java.nio.file.Path;

/** Replays the data directory of {@link EntitiesProgram} offline, as {@code check-release --replay} does. */
public final class ReplayProgram {
    private ReplayProgram() {}

    public static void main(String[] ports) {
        System.out.println(ReplayTestKit.check(Path.of("n1"), EntitiesProgram.group()));
    }
}
