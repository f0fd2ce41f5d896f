package io.murmuration.spring.sample;

import io.murmuration.Replica;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SpanProcessor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** What SpringBootIT adds to the guide's application: a slow request, and a line of output for each span. */
@RestController
record Instruments(Replica<Counter> replica) implements SpanProcessor {
    @PostMapping("/add-after/{seconds}")
    long add(@PathVariable long seconds) {
        System.out.println("Adding in " + seconds + " s");
        return CompletableFuture.supplyAsync(
                        () -> new Counter.Add(1), CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS))
                .thenCompose(replica::ask)
                .join();
    }

    @Override
    public void onEnd(ReadableSpan span) {
        System.out.println(
                "span " + span.getName() + " " + span.getSpanContext().getSpanId() + " of "
                        + span.getParentSpanContext().getSpanId());
    }

    @Override
    public boolean isEndRequired() {
        return true;
    }

    @Override
    public void onStart(Context parent, ReadWriteSpan span) {}

    @Override
    public boolean isStartRequired() {
        return false;
    }
}
