package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.bootstrap.tls.NodeTls;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A node beside the {@link MeteredNodes} that uses what has had series of its own since 0.3.0: entities on disk,
 * backups, certificates, and the observations of calls and HTTP requests. Since 0.4.0, it also has a feed, a projection
 * and an index that is being built. Since 0.5.0, an archiver has reported to it.
 */
record MeteredEntitiesNode(HttpClient https, URI management) {
    private static final String ALIAS = "metered";

    static MeteredEntitiesNode start(MeterRegistry registry, Release release) throws Exception {
        SSLContext tls = createCertificate();
        List<Integer> ports = FreePorts.take(2);
        String options = "--addresses n3=127.0.0.1:%d -Dpekko.management.http.port=%d".formatted(ports.toArray())
                + " --node n3 --data-dir n3 --members n3 -Dmurmuration.entities.storage=disk -Dmurmuration.http.port=0"
                + " --tls-certificate n3.crt --tls-ca n3.crt --tls-key n3.key";
        MurmurationNode node = MurmurationNode.start(NodeConfig.load(options.split(" ", -1)));
        Murmuration.get(node.system()).metrics().bindTo(registry);
        NodeTls.get(node.system().classicSystem()).bindTo(registry);
        ObservationRegistry observations = ObservationRegistry.create();
        observations
                .observationConfig()
                .observationHandler(
                        DefaultMeterObservationHandler.builder(registry).build());
        Murmuration.get(node.system()).observeWith(observations);

        Replica<?> cards = node.start(Card.group(Card::hold));
        join(cards.ask(new Card.Book("ann", "first", 1), FixtureNode.TIMEOUT));
        CardsRecording.call(CardsRecording.serve(node, cards), "key", "{}");
        join(cards.admin().snapshot(FixtureNode.TIMEOUT));
        cards.admin().backupStored(Instant.now());
        if (release.isAtLeast(Release.V0_4_0)) {
            SurveyedShelves.start(node, "n3");
            SurveyedShelves.project(SurveyedShelves.restartWithIndex(node, "n3"), "lagging");
        }
        MeteredEntitiesNode started = new MeteredEntitiesNode(
                HttpClient.newBuilder().sslContext(tls).build(), URI.create("https://127.0.0.1:" + ports.get(1)));
        if (release.isAtLeast(Release.V0_5_0)) {
            started.reportArchive();
        }
        return started;
    }

    private void reportArchive() throws Exception {
        HttpResponse<String> response = https.send(
                AdminClient.request(management, "archive/pin", ArchiveSurvey.pin(Card.GROUP))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    String scrape() {
        return https.sendAsync(Requests.get(management, "/metrics").build(), HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    /** Writes a self-signed certificate and its key, and returns a context that presents and trusts it. */
    private static SSLContext createCertificate() throws Exception {
        List<String> keytool = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        keytool.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=n3", "-ext", "san=ip:127.0.0.1"));
        keytool.addAll(List.of("-keystore", "n3.p12", "-alias", ALIAS, "-storepass", ALIAS));
        assertThat(new ProcessBuilder(keytool).inheritIO().start().waitFor()).isZero();
        char[] password = ALIAS.toCharArray();
        KeyStore store = KeyStore.getInstance(new File("n3.p12"), password);
        writePem("n3.key", "PRIVATE KEY", store.getKey(ALIAS, password).getEncoded());
        writePem("n3.crt", "CERTIFICATE", store.getCertificate(ALIAS).getEncoded());

        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, password);
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
        return context;
    }

    private static void writePem(String file, String type, byte[] bytes) throws IOException {
        String body = Base64.getMimeEncoder().encodeToString(bytes);
        Files.write(Path.of(file), List.of("-----BEGIN " + type + "-----", body, "-----END " + type + "-----"));
    }
}
