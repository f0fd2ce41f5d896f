package io.murmuration.examples.ledger.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.murmuration.NotAppliedException;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class TokensTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Issuer issuer = new Issuer(FreePorts.take(1).get(0));
    private final SigningKeys keys = new SigningKeys(issuer.url() + "/keys", nanos::get);
    private final Tokens tokens = new Tokens(issuer.url(), "ledger", keys);
    private final String valid = issuer.token("acme", "kim");

    TokensTest() throws IOException {}

    @AfterEach
    void stop() {
        issuer.close();
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
        keys.refreshIfDue();
    }

    private JWTClaimsSet.Builder claims() {
        return issuer.claims("acme", "kim");
    }

    @Test
    void onlyATokenWithTheRightClaimsAndSignatureNamesACaller() throws Exception {
        pass(Duration.ZERO);
        assertThat(tokens.callerOf(valid)).contains("acme/kim");
        for (var wrong : List.of(
                claims().issuer("other"),
                claims().issuer(null),
                claims().audience("shop"),
                claims().audience(List.of()),
                claims().expirationTime(Date.from(Instant.now().minusSeconds(61))),
                claims().expirationTime(null),
                claims().expirationTime(null).serializeNullClaims(true),
                claims().notBeforeTime(Date.from(Instant.now().plus(Duration.ofHours(1)))),
                claims().subject(null),
                claims().subject(""),
                claims().claim("tenant", null),
                claims().claim("tenant", ""),
                claims().claim("tenant", 7),
                claims().claim("tenant", "globex/acme"))) {
            assertThat(tokens.callerOf(issuer.sign(JWSAlgorithm.RS256, wrong.build())))
                    .as("%s", wrong.build())
                    .isEmpty();
        }

        RSAKey published = JWKSet.load(URI.create(issuer.url() + "/keys").toURL())
                .getKeys()
                .get(0)
                .toRSAKey();
        var symmetric = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.HS256)
                        .keyID(published.getKeyID())
                        .build(),
                claims().build());
        symmetric.sign(new MACSigner(published.toPublicKey().getEncoded()));
        String other = issuer.token("globex", "kim");
        assertThat(List.of(
                        symmetric.serialize(),
                        new PlainJWT(claims().build()).serialize(),
                        issuer.sign(JWSAlgorithm.RS512, claims().build()),
                        other.substring(0, other.lastIndexOf('.')) + valid.substring(valid.lastIndexOf('.')),
                        "a.b.c"))
                .allSatisfy(token -> assertThat(tokens.callerOf(token)).isEmpty());
    }

    @Test
    void anAccessTokenMayNameItsTypeInBothForms() {
        pass(Duration.ZERO);
        for (String type : List.of("JWT", "at+jwt", "at+JWT", "application/at+jwt", "logout+jwt")) {
            String token = issuer.sign(
                    new JWSHeader.Builder(JWSAlgorithm.RS256).type(new JOSEObjectType(type)), claims().build());
            assertThat(tokens.callerOf(token).isPresent()).as(type).isEqualTo(!type.startsWith("logout"));
        }
    }

    @Test
    void anUnknownKeyIsFetchedAtTheNextTickAndAWithdrawnOneEndsAtTheNextRefresh() {
        pass(Duration.ZERO);
        issuer.rotate();
        pass(SigningKeys.TICK);
        assertThat(tokens.callerOf(valid)).isPresent();
        String renewed = issuer.token("acme", "kim");
        assertThat(tokens.callerOf(renewed)).as("a request fetches no keys").isEmpty();
        pass(SigningKeys.TICK);
        assertThat(tokens.callerOf(renewed)).contains("acme/kim");

        issuer.rotate();
        pass(SigningKeys.REFRESH);
        assertThat(tokens.callerOf(renewed)).isEmpty();
    }

    @Test
    void theKeysOutlastAShortOutageOnly() throws IOException {
        assertThatThrownBy(() -> tokens.callerOf(valid)).isInstanceOf(NotAppliedException.Overloaded.class);
        pass(Duration.ZERO);
        int port = URI.create(issuer.url()).getPort();
        issuer.close();
        pass(SigningKeys.AGE_MAX.minusSeconds(1));
        assertThat(tokens.callerOf(valid)).isPresent();
        pass(SigningKeys.TICK);
        assertThatThrownBy(() -> tokens.callerOf(valid)).isInstanceOf(NotAppliedException.Overloaded.class);

        try (Issuer restarted = new Issuer(port)) {
            pass(SigningKeys.TICK);
            assertThat(tokens.callerOf(restarted.token("acme", "kim"))).isPresent();
        }
    }
}
