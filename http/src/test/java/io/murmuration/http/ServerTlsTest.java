package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.murmuration.bootstrap.tls.SslContexts;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** HTTPS from PEM files. */
@Tag("slow")
final class ServerTlsTest {
    @TempDir
    private Path folder;

    @Test
    void servesOnlyHttpsAndFollowsItsFiles() throws Exception {
        issue("EC", "SHA256withECDSA");
        Spy spy = new Spy(TestNode.COUNTERS);
        try (HttpServer server = api(spy).bind()) {
            assertThat(server.uri().getScheme()).isEqualTo("https");
            assertThatIOException().isThrownBy(() -> Wire.get(server.port(), "/openapi.json"));
            try (Wire leaving = connect(server)) {
                leaving.send("GET", "/reached?name=tls&goal=1", "");
                spy.awaitWaiters(1);
            }
            spy.awaitWaiters(0);
            try (Wire leaving = connect(server)) {
                leaving.sendLast("1.1", "POST", "/reached", "{\"name\":\"tls\",\"goal\":1}");
                spy.awaitWaiters(1);
            }
            spy.awaitWaiters(0);

            for (String[] kind : new String[][] {{"RSA", "SHA256withRSA"}, {"Ed25519", "Ed25519"}}) {
                issue(kind[0], kind[1]);
                await().atMost(Duration.ofSeconds(30)).ignoreExceptions().until(() -> {
                    try (Wire wire = connect(server)) {
                        return wire.send("GET", "/reached?name=tls&goal=0", "")
                                        .receive()
                                        .status()
                                == 200;
                    }
                });
            }
        }
    }

    @Test
    void refusesAnotherCertificatesKey() throws Exception {
        issue("EC", "SHA256withECDSA");
        String key = Files.readString(folder.resolve("key"));
        issue("EC", "SHA256withECDSA");
        Files.writeString(folder.resolve("key"), key);

        assertThatIllegalArgumentException()
                .isThrownBy(api(new Spy(TestNode.COUNTERS))::bind)
                .withMessageContaining("does not match the first certificate");
    }

    @ParameterizedTest
    @CsvSource({"RSA, SHA256withRSA", "EC, SHA256withECDSA"})
    void takesTheKeyFormatsOfTheManagementPort(String algorithm, String signature) throws Exception {
        issue(algorithm, signature);
        Path key = folder.resolve("key");
        byte[] pkcs8 = Base64.getMimeDecoder().decode(Files.readString(key).replaceAll("-----[A-Z ]+-----", ""));
        byte[] bare = PrivateKeyInfo.getInstance(pkcs8).getPrivateKey().getOctets();
        Files.writeString(
                key,
                "-----BEGIN %1$s PRIVATE KEY-----\n%2$s\n-----END %1$s PRIVATE KEY-----\n"
                        .formatted(algorithm, Base64.getMimeEncoder().encodeToString(bare)));

        try (HttpServer server = api(new Spy(TestNode.COUNTERS)).bind();
                Wire wire = connect(server)) {
            assertThat(wire.send("GET", "/reached?name=tls&goal=0", "")
                            .receive()
                            .status())
                    .isEqualTo(200);
        }
    }

    private HttpApi api(Spy spy) {
        String settings = "tls { certificate = \"%s\", key = \"%s\" }"
                .formatted(folder.resolve("certificate"), folder.resolve("key"));
        return TestNode.empty(spy.client(), settings).queryUntil(Counters.Reached.class, Optional::isPresent);
    }

    /** Trusts only the current certificate. */
    private Wire connect(HttpServer server) throws IOException {
        return new Wire(SslContexts.fromPem(folder.resolve("certificate"))
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), server.port()));
    }

    private void issue(String algorithm, String signature) throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance(algorithm).generateKeyPair();
        X500Name name = new X500Name("CN=localhost");
        Instant now = Instant.now();
        byte[] certificate = new JcaX509v3CertificateBuilder(
                        name,
                        BigInteger.ONE,
                        Date.from(now.minusSeconds(60)),
                        Date.from(now.plusSeconds(3600)),
                        name,
                        pair.getPublic())
                .build(new JcaContentSignerBuilder(signature).build(pair.getPrivate()))
                .getEncoded();
        write("certificate", "CERTIFICATE", certificate);
        write("key", "PRIVATE KEY", pair.getPrivate().getEncoded());
    }

    private void write(String file, String label, byte[] der) throws IOException {
        String text = Base64.getMimeEncoder().encodeToString(der);
        Files.writeString(
                folder.resolve(file), "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
    }
}
