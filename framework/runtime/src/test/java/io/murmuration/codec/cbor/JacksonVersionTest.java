package io.murmuration.codec.cbor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.core.json.PackageVersion;
import org.junit.jupiter.api.Test;

final class JacksonVersionTest {
    @Test
    void theOldestSupportedVersionIsThatOfTheBuild() {
        assertThat(JacksonVersion.MINOR_MIN).isEqualTo(PackageVersion.VERSION.getMinorVersion());
    }

    @Test
    void refusesAnOlderModuleByNameWithTheRemedy() {
        assertThatIllegalStateException()
                .isThrownBy(() -> JacksonVersion.requireSupported(databind(21, 9)))
                .withMessageContainingAll("jackson-databind 2.21.9 is not supported", "murmuration-bom");
    }

    @Test
    void acceptsAnyPatchOfThatVersionAndNewerOnes() {
        assertThatNoException().isThrownBy(() -> {
            JacksonVersion.requireSupported(databind(JacksonVersion.MINOR_MIN, 0));
            JacksonVersion.requireSupported(databind(JacksonVersion.MINOR_MIN + 1, 0));
        });
    }

    private static Version databind(int minor, int patch) {
        return new Version(2, minor, patch, null, "com.fasterxml.jackson.core", "jackson-databind");
    }
}
