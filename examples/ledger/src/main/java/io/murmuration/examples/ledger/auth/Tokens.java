package io.murmuration.examples.ledger.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.typesafe.config.Config;
import io.murmuration.bootstrap.MurmurationNode;
import java.text.ParseException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Verifies JSON Web Tokens without blocking, and names their callers {@code TENANT/SUBJECT}. */
public final class Tokens {
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

    Tokens(String issuer, String audience, SigningKeys keys) {
        if (issuer.isEmpty()) {
            throw new IllegalArgumentException("ledger.issuer is empty. Set it to the claim \"iss\" of your tokens.");
        }
        processor.setJWSTypeVerifier(new DefaultJOSEObjectTypeVerifier<>(
                JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), new JOSEObjectType("application/at+jwt"), null));
        processor.setJWSKeySelector(
                new JWSVerificationKeySelector<>(Set.of(JWSAlgorithm.RS256, JWSAlgorithm.ES256), keys));
        processor.setJWTClaimsSetVerifier(new DefaultJWTClaimsVerifier<>(
                audience, new JWTClaimsSet.Builder().issuer(issuer).build(), Set.of("exp", "sub", "tenant")));
    }

    /** Reads the settings under {@code ledger}, and refreshes the issuer's keys until the node stops. */
    public static Tokens start(MurmurationNode node) {
        Config config = node.system().settings().config().getConfig("ledger");
        SigningKeys keys = new SigningKeys(config.getString("keys"), System::nanoTime);
        Tokens tokens = new Tokens(config.getString("issuer"), config.getString("audience"), keys);
        var blocking = node.system().dispatchers().lookup(DispatcherSelector.blocking());
        node.system().scheduler().scheduleWithFixedDelay(Duration.ZERO, SigningKeys.TICK, keys::refreshIfDue, blocking);
        return tokens;
    }

    /** Empty if the token is invalid. A renewed token has the same name, and so keeps its idempotency keys. */
    public Optional<String> callerOf(String token) {
        try {
            JWTClaimsSet claims = processor.process(token, null);
            String tenant = Objects.requireNonNullElse(claims.getStringClaim("tenant"), "");
            String subject = Objects.requireNonNullElse(claims.getSubject(), "");
            boolean named =
                    !subject.isEmpty() && !tenant.isEmpty() && !tenant.contains("/"); // or "a/b" could act as "a"
            return named && claims.getExpirationTime() != null ? Optional.of(tenant + "/" + subject) : Optional.empty();
        } catch (ParseException | BadJOSEException | JOSEException invalid) {
            return Optional.empty();
        }
    }
}
