package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.spring.test.MurmurationTest;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** An API bean confines and records its callers through the injected service. */
@Tag("slow")
@MurmurationTest
@ContextConfiguration(classes = ScopedApiTest.Application.class)
@DirtiesContext
final class ScopedApiTest {
    private static final String TOKEN = "0123456789abcdef";

    @TempDir
    static Path directory;

    record Contract(boolean signed) {}

    record Sign(String contract) implements Command<String> {}

    @EnableAutoConfiguration
    static class Application {
        @Bean
        ShardedGroup<?> contracts() {
            return ShardedGroup.of(
                    "contracts",
                    Entities.startingFrom(new Contract(false), Sign.class, Sign::contract)
                            .partitionedAt('/')
                            .on(
                                    Sign.class,
                                    (contract, sign, meta) -> Applied.of(
                                            new Contract(true), meta.caller().orElseThrow()))
                            .build(),
                    ShardSettings.ofShards(2));
        }

        @Bean
        HttpApi api(MurmurationNode node, ShardedService contracts, @Value("${tenants.tokens}") String tokens) {
            return HttpApi.of(node.system(), contracts)
                    .command(Sign.class)
                    .at(Sign.class, "POST /v1/contracts/{contract}/signatures")
                    .configured(ConfigFactory.parseMap(Map.of("tokens-file", tokens)))
                    .recordingCallers()
                    .scoping((caller, partition) -> caller.equals(partition));
        }
    }

    @DynamicPropertySource
    static void tokens(DynamicPropertyRegistry properties) throws IOException {
        Path file = Files.writeString(Files.createTempFile(directory, "tokens", ""), "acme " + TOKEN + "\n");
        properties.add("tenants.tokens", file::toString);
    }

    @Test
    void aTenantSignsOnlyItsOwnContracts(@Autowired ShardedService contracts, @Autowired HttpApiServers servers)
            throws Exception {
        contracts.ready().toCompletableFuture().join();

        assertThat(sign(servers, "acme/1").body()).isEqualTo("\"acme\"");
        assertThat(sign(servers, "other/1").statusCode()).isEqualTo(403);
    }

    private static HttpResponse<String> sign(HttpApiServers servers, String contract) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(servers.get("api")
                        .uri()
                        .resolve("/v1/contracts/" + contract.replace("/", "%2F") + "/signatures"))
                .headers("Authorization", "Bearer " + TOKEN, "Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
