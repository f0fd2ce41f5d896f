package io.murmuration.bootstrap.tls;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The gauges of a node's certificates in one registry. They read the clock when they are read. */
final class CertificateMetrics {
    private final MultiGauge remaining;
    private final MultiGauge expiring;

    CertificateMetrics(MeterRegistry registry, String node) {
        this.remaining = MultiGauge.builder("murmuration.certificate.remaining")
                .description("Time until the certificate expires; negative afterwards")
                .baseUnit("seconds")
                .tag("node", node)
                .register(registry);
        this.expiring = MultiGauge.builder("murmuration.certificate.expiring")
                .description("1 if the certificate is due for renewal or has expired")
                .tag("node", node)
                .register(registry);
    }

    /** Replaces all series. */
    void show(List<CertificateExpiry> certificates) {
        show(remaining, certificates, each ->
                (double) Duration.between(Instant.now(), each.expiry()).toSeconds());
        show(expiring, certificates, each -> each.isDue(Instant.now()) ? 1 : 0);
    }

    private static void show(
            MultiGauge gauge, List<CertificateExpiry> certificates, ToDoubleFunction<CertificateExpiry> value) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        for (CertificateExpiry each : certificates) {
            Tags tags = Tags.of("file", each.setting(), "subject", each.subject(), "serial", each.serial());
            rows.add(MultiGauge.Row.of(tags, each, value));
        }
        gauge.register(rows, true);
    }
}
