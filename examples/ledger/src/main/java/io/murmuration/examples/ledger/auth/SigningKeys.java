package io.murmuration.examples.ledger.auth;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.SecurityContext;
import io.murmuration.NotAppliedException;
import java.io.IOException;
import java.net.URI;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds an issuer's public keys. One thread refreshes them, so that no request waits for the key server. */
final class SigningKeys implements JWKSource<SecurityContext> {
    /** How often to call {@link #refreshIfDue}, and thus the most often that forged tokens can cause a fetch. */
    static final Duration TICK = Duration.ofSeconds(2);

    static final Duration REFRESH = Duration.ofMinutes(1);

    /** An outage of the key server could otherwise keep a withdrawn key valid forever. */
    static final Duration AGE_MAX = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(SigningKeys.class);
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int BYTES_MAX = 256 * 1024;

    private record Fetched(JWKSet keys, long nanos) {}

    private final URI uri;
    private final LongSupplier nanos;
    private final AtomicBoolean missed = new AtomicBoolean();
    private volatile @Nullable Fetched latest;
    private boolean failing;

    SigningKeys(String url, LongSupplier nanos) {
        if (!url.matches("https://\\S+|http://(127\\.0\\.0\\.1|localhost|\\[::1])(:\\d+)?/\\S*")) {
            throw new IllegalArgumentException("ledger.keys is \"" + url
                    + "\". Set it to the URL of the issuer's keys, with https:// or on http://127.0.0.1.");
        }
        this.uri = URI.create(url);
        this.nanos = nanos;
    }

    @Override
    public List<JWK> get(JWKSelector selector, @Nullable SecurityContext context) {
        JWKSet keys = youngerThan(AGE_MAX);
        if (keys == null) { // 503, because a 401 would make the caller discard a good token
            throw new NotAppliedException.Overloaded("The keys that verify tokens are not available.", TICK);
        }
        List<JWK> found = selector.select(keys);
        if (found.isEmpty()) {
            missed.set(true);
        }
        return found;
    }

    void refreshIfDue() {
        if (!missed.getAndSet(false) && youngerThan(REFRESH) != null) {
            return;
        }
        try {
            JWKSet keys = JWKSet.load(uri.toURL(), TIMEOUT_MILLIS, TIMEOUT_MILLIS, BYTES_MAX);
            latest = new Fetched(keys, nanos.getAsLong());
            failing = false;
        } catch (IOException | ParseException | RuntimeException failure) {
            if (!failing) {
                LOG.warn(
                        "cannot fetch the keys that verify tokens, and will retry ({}) url={}",
                        failure.toString(),
                        uri);
            }
            failing = true;
        }
    }

    private @Nullable JWKSet youngerThan(Duration age) {
        Fetched fetched = latest;
        return fetched != null && nanos.getAsLong() - fetched.nanos() < age.toNanos() ? fetched.keys() : null;
    }
}
