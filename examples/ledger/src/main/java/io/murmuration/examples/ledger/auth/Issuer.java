package io.murmuration.examples.ledger.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Stands in for an identity provider, on 127.0.0.1. It gives any token to any caller, so never deploy it. */
public final class Issuer implements AutoCloseable {
    private static final Pattern TOKEN = Pattern.compile("/token/([^/]+)/([^/]+)");

    private final HttpServer server;
    private volatile RSAKey key = newKey();

    /** The port 0 selects a free one. */
    public Issuer(int port) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** {@return the options that make a node trust this issuer} */
    public List<String> nodeOptions() {
        return List.of("-Dledger.issuer=" + url(), "-Dledger.keys=" + url() + "/keys");
    }

    /** {@return a token that is valid for a day} */
    public String token(String tenant, String subject) {
        return sign(JWSAlgorithm.RS256, claims(tenant, subject).build());
    }

    JWTClaimsSet.Builder claims(String tenant, String subject) {
        return new JWTClaimsSet.Builder()
                .issuer(url())
                .audience("ledger")
                .subject(subject)
                .claim("tenant", tenant)
                .expirationTime(Date.from(Instant.now().plus(Duration.ofDays(1))));
    }

    String sign(JWSAlgorithm algorithm, JWTClaimsSet claims) {
        return sign(new JWSHeader.Builder(algorithm), claims);
    }

    String sign(JWSHeader.Builder header, JWTClaimsSet claims) {
        RSAKey current = key;
        var token = new SignedJWT(header.keyID(current.getKeyID()).build(), claims);
        try {
            token.sign(new RSASSASigner(current));
        } catch (JOSEException failure) {
            throw new IllegalStateException(failure);
        }
        return token.serialize();
    }

    /** Withdraws the key, and signs with a new one. */
    void rotate() {
        key = newKey();
    }

    private static RSAKey newKey() {
        try {
            return new RSAKeyGenerator(2048).keyIDFromThumbprint(true).generate();
        } catch (JOSEException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private void serve(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        Matcher wanted = TOKEN.matcher(path);
        if (path.equals("/keys")) {
            respond(exchange, 200, "application/json", new JWKSet(key.toPublicJWK()).toString());
        } else if (wanted.matches()) {
            respond(exchange, 200, "text/plain", token(wanted.group(1), wanted.group(2)));
        } else {
            respond(exchange, 404, "text/plain", "Ask for /keys or /token/TENANT/USER.\n");
        }
    }

    private static void respond(HttpExchange exchange, int status, String type, String text) throws IOException {
        try (exchange) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", type);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
