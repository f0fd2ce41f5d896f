package io.murmuration.spring.sample;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Keys;
import java.util.concurrent.CompletionStage;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

// sample application begins
@SpringBootApplication
public class CounterApplication {
    public static void main(String[] arguments) {
        SpringApplication.run(CounterApplication.class, arguments);
    }

    @Bean
    Group<Counter> counter() {
        return Group.of("counter", Counter.machine());
    }

    @RestController
    record CounterController(Replica<Counter> replica) {
        @PostMapping("/add/{amount}")
        CompletionStage<Long> add(@RequestHeader("Idempotency-Key") String key, @PathVariable long amount) {
            return replica.ask(Keys.anyOf(Keys.spellings(key)), new Counter.Add(amount));
        }

        @GetMapping("/value")
        CompletionStage<Long> value() {
            return replica.read(Counter::value);
        }
    }
}
// sample application ends
