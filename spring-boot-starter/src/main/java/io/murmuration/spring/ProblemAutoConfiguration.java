package io.murmuration.spring;

import io.murmuration.http.ProblemResponse;
import java.nio.charset.StandardCharsets;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.server.WebExceptionHandler;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import reactor.core.publisher.Mono;

/**
 * Answers a failed command or query of a controller with its {@link ProblemResponse}, unless the application handles
 * the exception. Exclude this class to turn that off.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.autoconfigure.web.reactive.error.ErrorWebFluxAutoConfiguration",
            "org.springframework.boot.webflux.autoconfigure.error.ErrorWebFluxAutoConfiguration"
        })
@ConditionalOnClass(ProblemResponse.class)
public final class ProblemAutoConfiguration {
    ProblemAutoConfiguration() {}

    /** Without an order, it comes after all of Spring's resolvers and the application's. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnClass(HandlerExceptionResolver.class)
    static final class Servlet {
        @Bean
        HandlerExceptionResolver murmurationProblems() {
            return (request, response, handler, failure) -> ProblemResponse.of(failure, request.getRequestURI())
                    .filter(problem -> !response.isCommitted())
                    .map(Servlet::view)
                    .orElse(null);
        }

        private static ModelAndView view(ProblemResponse problem) {
            return new ModelAndView((model, request, response) -> {
                response.setStatus(problem.status());
                problem.headers().forEach(response::setHeader);
                response.getOutputStream().write(problem.body().getBytes(StandardCharsets.UTF_8));
            });
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static final class Reactive {
        /** Just before Spring Boot's handler, which answers everything. An application may have replaced that one. */
        @Bean
        @Order(-2)
        @ConditionalOnBean(name = "errorWebExceptionHandler")
        WebExceptionHandler murmurationReactiveProblems() {
            return (exchange, failure) -> ProblemResponse.of(
                            failure, exchange.getRequest().getPath().value())
                    .filter(problem -> !exchange.getResponse().isCommitted())
                    .map(problem -> write(problem, exchange.getResponse()))
                    .orElseGet(() -> Mono.error(failure));
        }

        private static Mono<Void> write(ProblemResponse problem, ServerHttpResponse response) {
            response.setRawStatusCode(problem.status());
            problem.headers().forEach(response.getHeaders()::set);
            return response.writeWith(
                    Mono.just(response.bufferFactory().wrap(problem.body().getBytes(StandardCharsets.UTF_8))));
        }
    }
}
