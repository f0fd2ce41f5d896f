package io.murmuration.actor.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScanNoteFileTest {
    @Test
    void aStartWithOtherSettingsDiscardsTheNote(@TempDir Path folder) {
        Path file = folder.resolve("scans/orders");
        ScanNoteFile north = new ScanNoteFile(file, ConfigFactory.parseString("shop.region = north"));
        ScanNoteFile south = new ScanNoteFile(file, ConfigFactory.parseString("shop.region = south"));
        north.write("7 clean");
        assertThat(north.read()).isEqualTo("7 clean");

        assertThat(south.read()).isEmpty();

        assertThat(north.read()).isEmpty();
    }

    @Test
    void theApplicationsSettingsCountBesideTheJvmsOfTheSamePrefix(@TempDir Path folder) {
        Path file = folder.resolve("scans/orders");
        new ScanNoteFile(file, ConfigFactory.parseString("user { tiers = 3, dir = a }")).write("7 clean");

        assertThat(new ScanNoteFile(file, ConfigFactory.parseString("user { tiers = 3, dir = b }")).read())
                .isEqualTo("7 clean");
        assertThat(new ScanNoteFile(file, ConfigFactory.parseString("user { tiers = 4, dir = b }")).read())
                .isEmpty();
    }

    @Test
    void aStartWithAnotherEnvironmentDiscardsTheNote(@TempDir Path folder) {
        Path file = folder.resolve("scans/orders");
        new ScanNoteFile(file, ConfigFactory.empty(), Map.of("REGION", "north", "POD_IP", "a")).write("7 clean");

        assertThat(new ScanNoteFile(file, ConfigFactory.empty(), Map.of("REGION", "north", "POD_IP", "b")).read())
                .isEqualTo("7 clean");
        assertThat(new ScanNoteFile(file, ConfigFactory.empty(), Map.of("REGION", "south")).read())
                .isEmpty();
    }
}
