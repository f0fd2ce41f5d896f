package io.murmuration.spring;

import io.murmuration.http.HttpApi;
import java.util.Map;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Serves the application's {@link HttpApi} beans. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HttpApi.class)
final class HttpApiConfiguration {
    @Bean
    HttpApiServers murmurationHttpApiServers(Map<String, HttpApi> apis) {
        return new HttpApiServers(apis);
    }

    @Bean
    static BeanPostProcessor murmurationValidatorInjection(AutowireCapableBeanFactory beans) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                try {
                    return bean instanceof HttpApi api ? api.creatingValidators(beans::createBean) : bean;
                } catch (IllegalStateException inUse) {
                    return bean; // Its method has called route or openApi, so its validators exist.
                }
            }
        };
    }
}
