package io.murmuration.tool.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ArchiveTimesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-01-03T14:30:00Z",
                "2027-01-03t14:30z",
                "2027-01-03T14:30:00.000999Z",
                "2027-01-03 15:30:00+01:00",
                "2027-01-03 15:30:00+01",
                "2027-01-03 20:00:00 +0530",
                "2027-01-03T09:30:00-05:00",
                " 2027-01-03 14:30:00 UTC "
            })
    void aTimeWithAnOffsetIsRead(String text) {
        assertThat(ArchiveTimes.parse("--until", text)).isEqualTo(Instant.parse("2027-01-03T14:30:00Z"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2027-01-03T14:30:00", "2027-01-03 14:30", "2027-01-03T14:30:00.123"})
    void aTimeWithoutAnOffsetIsRefused(String text) {
        assertThatThrownBy(() -> ArchiveTimes.parse("--until", text)).hasMessageContaining("has no UTC offset");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "2027-01-03",
                "14:30Z",
                "yesterday",
                "1798986600",
                "2027-02-30T14:30:00Z",
                "2027-01-03 14:30:00 CET",
                "2027-01-03T14:30:00+25:00",
                "+999999999-01-03T14:30:00Z"
            })
    void anythingElseIsRefusedWithAnExample(String text) {
        assertThatThrownBy(() -> ArchiveTimes.parse("--until", text)).hasMessageContaining("Write it like");
    }
}
