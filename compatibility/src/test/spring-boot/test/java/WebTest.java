package io.murmuration.spring.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.spring.test.MurmurationTest;
import java.io.IOException;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;

/** Its context and node run beside those of CounterTest, which Spring keeps in its cache. */
@MurmurationTest
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
class WebTest {
    @Test
    void readsANewCounter(@Value("${local.server.port}") int port) throws IOException {
        assertThat(URI.create("http://127.0.0.1:" + port + "/value").toURL().openStream())
                .hasContent("0");
    }
}
