package io.murmuration.core.model.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Encoded;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class SourcedCommandTest {
    private static final Encoded EMPTY = new Encoded(7, "Reset", new byte[0]);

    @Test
    void keepsAnyCallersApartWithinAKilobyte() {
        List<String> names =
                List.of("ann", "€".repeat(256), "a".repeat(70_000), "a".repeat(70_001), "\ud800", "\ud801");
        assertThat(names.stream().map(Source.Caller::new))
                .doesNotHaveDuplicates()
                .allSatisfy(caller -> {
                    Encoded logged = SourcedCommand.wrap(caller, EMPTY);
                    assertThat(logged.size()).isLessThan(1_000);
                    assertThat(SourcedCommand.sourceOf(logged)).isEqualTo(caller);
                    assertThat(SourcedCommand.unwrap(logged)).isEqualTo(EMPTY);
                });
    }

    @Test
    void storesTheOriginInTheKindOfADependency() {
        List<Source.Origin> origins =
                List.of(Source.Origin.UNKNOWN, Source.Origin.BACKUP, Source.Origin.POSTPONED, Source.Origin.CALLER);
        for (int at = 0; at < origins.size(); at++) {
            Source sender = new Source.Dependency(new UUID(1, 2), 3, origins.get(at));
            Encoded logged = SourcedCommand.wrap(sender, EMPTY);

            assertThat(SourcedCommand.bytesOf(sender)).hasSize(25).startsWith(2 + at);
            assertThat(SourcedCommand.sourceOf(logged)).isEqualTo(sender);
            assertThat(SourcedCommand.hasDependency(logged)).isTrue();
        }
    }

    @Test
    void leavesTruncatedBytesForTheLeaderToRefuse() {
        Encoded whole = SourcedCommand.wrap(new Source.Dependency(new UUID(1, 2), 3), EMPTY);
        for (int length = 0; length < whole.bytes().length; length++) {
            Encoded cut = new Encoded(whole.serializer(), whole.manifest(), Arrays.copyOf(whole.bytes(), length));
            assertThat(SourcedCommand.sourceOf(cut)).isNull();
            assertThat(SourcedCommand.unwrap(cut)).isEqualTo(cut);
        }
    }
}
