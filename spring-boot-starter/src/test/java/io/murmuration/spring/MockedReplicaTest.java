package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.spring.sample.Counter;
import io.murmuration.spring.sample.CounterApi;
import io.murmuration.spring.test.MurmurationTest;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** A test replaces replicas and services by mocks, and the node then does not start them. */
@Tag("slow")
@MurmurationTest
@ContextConfiguration(classes = {MockedReplicaTest.Application.class, CounterApi.class})
@DirtiesContext
final class MockedReplicaTest {
    record Users(Replica<Counter> counter, Replica<Accounts> east, Replica<Accounts> west, ShardedService bank) {}

    @EnableAutoConfiguration
    static class Application {
        @Bean
        Group<Counter> counter() {
            return Group.of("counter", Counter.machine());
        }

        @Bean
        Group<Accounts> east() {
            return Group.of("east", Accounts.machine());
        }

        @Bean
        Group<Accounts> west() {
            return Group.of("west", Accounts.machine());
        }

        @Bean
        ShardedGroup<Accounts> bank() {
            return Accounts.sharded("bank", 3);
        }

        @Bean
        Users users(
                Replica<Counter> byType,
                @Qualifier("east") Replica<Accounts> one,
                @Qualifier("west") Replica<Accounts> other,
                ShardedService service) {
            return new Users(byType, one, other, service);
        }
    }

    @MockitoBean
    private Replica<Counter> counter;

    @MockitoBean
    @Qualifier("east")
    private Replica<Accounts> east;

    @MockitoBean
    private ShardedService bank;

    @Test
    void theApplicationGetsTheMocks(
            @Autowired Users users, @Autowired MurmurationNode node, @Autowired HttpApiServers servers)
            throws Exception {
        Mockito.when(counter.ask(new Counter.Add(1))).thenReturn(CompletableFuture.completedFuture(42L));

        assertThat(users).isEqualTo(new Users(counter, east, users.west(), bank));
        assertThat(users.west().group()).isEqualTo("west");
        assertThat(Murmuration.get(node.system()).host().replica("counter")).isNull();
        assertThat(StarterTest.add(servers.get("api").uri())).isEqualTo("\"42\"");
    }
}
