package io.murmuration.spring;

import io.murmuration.http.HttpApi;
import java.util.Map;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Serves the application's {@link HttpApi} beans, if it depends on {@code murmuration-http}. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HttpApi.class)
final class HttpApiConfiguration {
    @Bean
    HttpApiServers murmurationHttpApiServers(Map<String, HttpApi> apis) {
        return new HttpApiServers(apis);
    }
}
