package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ExitDeadlineTest {
    private static final int CODE = 3;

    @Test
    void endsTheProcessEvenIfItsLogOutputIsBlocked() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Talker.class.getName())
                .start();

        try {
            assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isEqualTo(CODE);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Writes until the pipe is full, and then blocks. */
    static final class Talker {
        private Talker() {}

        public static void main(String[] args) {
            ExitDeadline.halt(CODE, () -> {
                while (true) {
                    System.out.println("The process ends.");
                }
            });
        }
    }
}
