package io.murmuration.spring.sample;

import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
public class CounterApi {
    // sample http begins
    @Bean
    HttpApi api(MurmurationNode node, Replica<Counter> counter) {
        return HttpApi.of(node.system(), counter).command(Counter.Add.class);
    }
    // sample http ends
}
