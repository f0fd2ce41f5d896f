package io.murmuration.spring.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.spring.NodeConfigOverrides;
import io.murmuration.spring.sample.Counter;
import io.murmuration.spring.sample.CounterApplication;
import jakarta.annotation.PostConstruct;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Profile;
import org.springframework.web.client.RestTemplate;

final class OfflineApplicationTest {
    @TempDir
    private Path directory;

    @ConfigurationProperties("shop")
    record Size(int shardCount) {}

    record Mailer(DataSource database) {}

    public static class Limits {
        private int max = 7;
    }

    public interface Gateway {
        EffectHandler<String> handler();

        String region();
    }

    @Configuration
    @EnableConfigurationProperties(Size.class)
    static class Shop {
        private final Gateway gateway;

        @Value("${shop.name}")
        private String name;

        Shop(Gateway gateway) {
            this.gateway = gateway;
        }

        @Bean
        @DependsOn("flyway")
        ShardedGroup<Counter> shop(ShardSettings size, RestTemplate client, @Lazy Replica<Counter> replica) {
            assertThat(List.of(gateway.handler(), mailer(), client, replica)).hasSize(4);
            return ShardedGroup.of(name, machine(), Counter.Change.class, Object::toString, size);
        }

        @Bean
        StateMachine<Counter> machine() {
            return Counter.machine();
        }

        @Bean
        ShardSettings size(Size size, @Value("${shop.replicas:5}") int replicas) {
            return new ShardSettings(size.shardCount(), replicas);
        }

        @Bean
        static NodeConfigOverrides overrides() {
            return () -> ConfigFactory.parseString("murmuration { feature-level-max = 8, data-dir = live }");
        }

        @Bean
        Mailer mailer() {
            throw new AssertionError("It would connect.");
        }

        @Bean
        static FactoryBean<?> repository() {
            throw new AssertionError("It would connect.");
        }

        @Bean
        static BeanFactoryPostProcessor processor() {
            throw new AssertionError("It would connect.");
        }
    }

    static class Guesses {
        private String name = "early";

        @PostConstruct
        void initialize() {
            name = "late";
        }

        @Bean
        Group<Counter> initialized() {
            return Group.of(name, Counter.machine());
        }

        @Bean
        static Group<Counter> call(Gateway gateway) {
            return Group.of(gateway.region(), Counter.machine());
        }

        @Bean
        static Group<Counter> field(Limits limits) {
            return Group.of("max" + limits.max, Counter.machine());
        }

        @Bean
        static Group<Counter> optional(Optional<Gateway> gateway) {
            return Group.of("is" + gateway.isPresent(), Counter.machine());
        }

        @Bean
        static Group<Counter> list(List<Gateway> gateways) {
            return Group.of("of" + gateways.size(), Counter.machine());
        }

        @Bean
        static Group<Counter> unset(@Value("${shop.unset}") String name) {
            return Group.of(name, Counter.machine());
        }

        @Bean
        @Profile("production")
        static Group<Counter> excluded() {
            return Group.of("excluded", Counter.machine());
        }
    }

    @Test
    void callsTheBeanMethodOfTheGuide() throws Exception {
        assertThat(((Group<?>) load(CounterApplication.class, "counter", "").get("bean")).name())
                .isEqualTo("counter");
    }

    @Test
    void createsTheValuesOfADefinitionAndNoOtherBean() throws Exception {
        Map<String, Object> loaded = load(Shop.class, "shop", """
                shop: {name: store, shard-count: 2}
                spring.profiles.active: large
                murmuration.node: ${ONLY_ON_A_NODE}
                pekko.serialization.jackson.murmurationCbor.aliases:
                  "[com.example.Order#total]": sum
                ---
                spring.config.activate.on-profile: large
                shop.shard-count: 12
                """);

        ShardedGroup<?> shop = (ShardedGroup<?>) loaded.get("bean");
        assertThat(shop.groupName(0)).isEqualTo("store-0-of-12");
        assertThat(shop.replicationFactor()).isEqualTo(5);
        assertThat(loaded.get("profiles")).isEqualTo(List.of("large"));
        assertThat((Config) loaded.get("settings")).isEqualTo(ConfigFactory.parseString("""
                murmuration.feature-level-max = 8
                pekko.serialization.jackson.murmuration-cbor.aliases { "com.example.Order#total" = sum }
                """));
    }

    @ParameterizedTest
    @CsvSource({
        "initialized, has an initialization method",
        "call, Gateway.region",
        "field, Limits.max",
        "optional, cannot tell what the nodes get",
        "list, cannot tell what the nodes get",
        "unset, Could not resolve placeholder",
        "excluded, A profile or condition excludes"
    })
    void refusesToGuessAValue(String method, String message) {
        assertThatThrownBy(() -> load(Guesses.class, method, "")).hasMessageContaining(message);
    }

    @Test
    void refusesAMigrationWhosePlaceholderIsNotSet() {
        assertThatThrownBy(() -> load(
                        Guesses.class,
                        "call",
                        "pekko.serialization.jackson.murmuration-cbor.migrations.Order: ${UNSET}"))
                .hasMessageContainingAll("migrations.Order", "cannot be resolved");
    }

    @ParameterizedTest
    @ValueSource(strings = {"vault:secret", "optional:configserver:secret"})
    void refusesPropertiesFromAServer(String location) {
        assertThatThrownBy(() -> load(Guesses.class, "call", "spring.config.import: " + location))
                .hasMessageContaining("does not connect")
                .hasMessageNotContaining("secret");
    }

    private Map<String, Object> load(Class<?> owner, String name, String yaml) throws Exception {
        Files.writeString(directory.resolve("application.yml"), yaml);
        Method method = Stream.of(owner.getDeclaredMethods())
                .filter(any -> any.getName().equals(name))
                .findFirst()
                .orElseThrow();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {directory.toUri().toURL()}, owner.getClassLoader())) {
            return OfflineApplication.load(loader, method, IllegalStateException::new);
        }
    }
}
