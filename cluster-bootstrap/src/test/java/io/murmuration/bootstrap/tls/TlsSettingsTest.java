package io.murmuration.bootstrap.tls;

import static io.murmuration.bootstrap.tls.TestAuthority.tomorrow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Murmuration;
import io.murmuration.bootstrap.tls.TestAuthority.Identity;
import io.murmuration.security.PemFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsSettingsTest {
    private static final String TRANSPORT = "pekko.remote.artery.transport";

    private final TestAuthority authority = new TestAuthority("ca");

    @TempDir
    Path directory;

    private Identity node;

    @BeforeEach
    void issue() {
        node = authority.issue(directory, "n1");
    }

    @Test
    void threePathsSwitchArteryToTlsAndNoneChangesNothing() {
        Config plain = ConfigFactory.defaultReference();

        assertThat(TlsSettings.configure(plain)).isSameAs(plain);
        assertThat(TlsSettings.configure(config(node)).getString(TRANSPORT)).isEqualTo("tls-tcp");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC"})
    void readsKeysInTheTraditionalFormatsAmongOtherText(String algorithm) throws IOException {
        Identity identity = authority.issue(directory, "n2", algorithm, tomorrow());
        Credentials pkcs8 = Credentials.read(identity.certificate(), identity.key(), identity.ca());
        StringWriter text = new StringWriter().append("Bag Attributes\n");
        try (JcaPEMWriter pem = new JcaPEMWriter(text)) {
            pem.writeObject(pkcs8.certificate());
            pem.writeObject(pkcs8.key());
        }
        Path both = Files.writeString(directory.resolve("both.pem"), text.toString());

        assertThat(both).content().contains("BEGIN " + algorithm + " PRIVATE KEY");
        assertThat(Credentials.read(both, both, identity.ca()).chain()).isEqualTo(pkcs8.chain());
    }

    @Test
    void anActorSystemThatIgnoresTheSettingsGetsNoGroups() {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "plain", config(node));
        try {
            assertThatIllegalStateException()
                    .isThrownBy(() -> Murmuration.get(system))
                    .withMessageContaining("TlsSettings.configure");
        } finally {
            system.terminate();
        }
    }

    @Test
    void refusesSettingsThatWouldLeaveTheNodeInPlaintext() {
        refused(config(node).withoutPath("murmuration.tls.key"), "Also set murmuration.tls.key (--tls-key),");
        refused(with("murmuration.tls { certificate = \"\", ca = \" \" }"), "--tls-certificate", "--tls-ca");
        refused(ConfigFactory.parseString("murmuration.tls.enabled = on"), "tls.enabled is not a known setting");
        refused(with(TRANSPORT + " = aeron-udp"), "aeron-udp, which has no TLS");
        refused(with("pekko.extensions = [" + ClusterBootstrap.class.getName() + "]"), "port without TLS");
        refused(with("murmuration.tls.reload-interval = 0"), "at least 100 ms");
    }

    @Test
    void refusesFilesThatAreMissingOrOfTheWrongKind() throws IOException {
        Path missing = directory.resolve("missing.pem");
        Path empty = Files.createFile(directory.resolve("empty.pem"));

        refused(node.certificate(), missing, node.ca(), "key file " + missing + " does not exist");
        refused(node.certificate(), node.key(), directory, "CA file " + directory + " cannot be read");
        refused(node.certificate(), node.key(), empty, "CA file " + empty + " contains no certificate");
        refused(node.key(), node.certificate(), node.ca(), "certificate file " + node.key() + " contains no");
        refused(node.certificate(), node.certificate(), node.ca(), "contains no complete private key");
    }

    @Test
    void refusesABundleThatIsCutOff() throws IOException {
        TestAuthority.trust(node.ca(), authority, new TestAuthority("next"));
        String bundle = Files.readString(node.ca());
        Files.writeString(node.ca(), bundle.substring(0, bundle.length() - 100));

        refused(config(node), node.ca() + " is truncated or corrupt");
    }

    @Test
    void refusesAKeyThatDoesNotMatchOrIsEncrypted() throws IOException {
        for (String algorithm : new String[] {"EC", "RSA"}) {
            Path other = authority.issue(directory, "n2", algorithm, tomorrow()).key();
            refused(node.certificate(), other, node.ca(), other + " does not match");
        }
        Files.writeString(node.key(), Files.readString(node.key()).replace("PRIVATE", "ENCRYPTED PRIVATE"));
        refused(config(node), "is encrypted", "openssl pkey");
    }

    @Test
    void neverQuotesAKeyThatWasPastedInPlaceOfItsPath() throws IOException {
        String key = Files.readString(node.key());

        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> TlsSettings.configure(config(new Identity(node.certificate(), Path.of(key), node.ca()))))
                .withMessageContaining("PEM text instead of a path")
                .withMessageNotContaining(key.lines().toList().get(1));
    }

    @Test
    void refusesACertificateThatOtherNodesWouldReject() {
        Instant now = Instant.now();
        refused(config(authority.issue(directory, "old", "EC", now.minusSeconds(60))), "expired at");
        refused(config(authority.issue(directory, "new", "EC", now.plus(Duration.ofDays(3)))), "is not valid before");
        refused(
                config(authority.issue(directory, "server", "EC", tomorrow(), KeyPurposeId.id_kp_serverAuth)),
                "does not permit use for TLS client authentication");
        refused(
                config(authority.issue(directory, "client", "EC", tomorrow(), KeyPurposeId.id_kp_clientAuth)),
                "does not permit use for TLS server authentication");
        TestAuthority.trust(node.ca(), new TestAuthority("other"));
        refused(config(node), "issued by CN=ca, and the CA file has [CN=other]");
    }

    /** A running node asks this of the files that it loaded while they were valid. */
    @Test
    void anExpiredCertificateIsInvalidEvenIfItIsItsOwnAuthority() {
        Identity own = authority.issue(directory, "own", "EC", Instant.now().minusSeconds(60));
        List<X509Certificate> chain = PemFiles.certificates("certificate", own.certificate());
        Credentials loaded = new Credentials(
                own.certificate(),
                chain,
                PemFiles.privateKey(own.key(), chain.get(0).getPublicKey()),
                chain);

        assertThatIllegalArgumentException()
                .isThrownBy(loaded::requireValidForNode)
                .withMessageContaining("expired at");
    }

    @Test
    void namesAnIntermediateThatIsNotValidNow() {
        Instant past = Instant.now().minusSeconds(60);
        Identity late = new TestAuthority("old", authority, past).issue(directory, "late");
        Identity early = new TestAuthority("new", authority, past.plus(Duration.ofDays(3))).issue(directory, "early");

        refused(config(late), "intermediate certificate CN=old in " + late.certificate() + " expired at");
        refused(config(early), "intermediate certificate CN=new in " + early.certificate() + " is not valid before");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC"})
    void namesAChainThatIsOutOfOrder(String algorithm) {
        TestAuthority issuer = new TestAuthority("lower", new TestAuthority("upper", authority));
        Identity identity = issuer.issue(directory, "n2", algorithm, tomorrow());
        List<X509Certificate> chain = PemFiles.certificates("certificate", identity.certificate());

        TestAuthority.write(identity.certificate(), List.of(chain.get(2), chain.get(1), chain.get(0)));
        refused(config(identity), "is in reverse order", "certificate 3 of 3 (CN=n2)");
        TestAuthority.write(identity.certificate(), List.of(chain.get(1), chain.get(0), chain.get(2)));
        refused(config(identity), "is in the wrong order", "certificate 2 of 3 (CN=n2)");
    }

    @Test
    void refusesAReadOnlyCaThatWouldRestrictNothing() {
        Path file = directory.resolve("readers.crt");
        Config readOnly = ConfigFactory.parseMap(Map.of(ReadOnlyCa.KEY, file.toString()));
        TestAuthority issuer = new TestAuthority("issuer", authority);
        Config config = readOnly.withFallback(config(issuer.issue(directory, "n2")));

        refused(readOnly.withFallback(ConfigFactory.defaultReference()), "but TLS is off");
        refused(config, "read-only CA file " + file + " does not exist");
        for (TestAuthority trusted :
                List.of(authority, issuer, new TestAuthority("child", authority), new TestAuthority("low", issuer))) {
            TestAuthority.trust(file, new TestAuthority("readers"), trusted);
            refused(config, "its certificates have full access");
        }
        TestAuthority.trust(file, new TestAuthority("ca"));
        assertThat(TlsSettings.configure(config).getString(TRANSPORT)).isEqualTo("tls-tcp");
    }

    private Config with(String settings) {
        return ConfigFactory.parseString(settings).withFallback(config(node));
    }

    static Config config(Identity identity) {
        return ConfigFactory.parseMap(Map.of(
                        "certificate", identity.certificate().toString(),
                        "key", identity.key().toString(),
                        "ca", identity.ca().toString()))
                .atPath("murmuration.tls")
                .withFallback(ConfigFactory.defaultReference());
    }

    private static void refused(Path certificate, Path key, Path ca, String message) {
        refused(config(new Identity(certificate, key, ca)), message);
    }

    private static void refused(Config config, String... message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TlsSettings.configure(config))
                .withMessageContainingAll(message);
    }
}
