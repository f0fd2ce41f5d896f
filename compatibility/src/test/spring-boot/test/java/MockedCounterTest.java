package io.murmuration.spring.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.when;

import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.spring.test.MurmurationTest;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.ai.util.json.schema.JsonSchemaGenerator;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** The guide's application starts with a mock for its replica, and beside Spring AI. */
@MurmurationTest
class MockedCounterTest {
    @MockitoBean
    private Replica<Counter> replica;

    @Test
    void theControllerUsesTheMock(@Autowired CounterApplication.CounterController controller) {
        when(replica.read(any())).thenReturn(CompletableFuture.completedFuture(42L));

        assertThat(controller.value()).isCompletedWithValue(42L);
    }

    @Test
    void bothLibrariesWriteSchemas(@Autowired MurmurationNode node) {

        assertThat(JsonSchemaGenerator.generateForType(Counter.Add.class)).contains("amount");
        assertThat(HttpApi.of(node.system(), replica).command(Counter.Add.class).openApi())
                .contains("amount");
    }
}
