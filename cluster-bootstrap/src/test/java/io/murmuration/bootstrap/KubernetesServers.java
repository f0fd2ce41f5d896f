package io.murmuration.bootstrap;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.bootstrap.tls.SslContexts;
import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.bootstrap.tls.TestAuthority.Identity;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** A real etcd, kube-apiserver and kube-controller-manager on 127.0.0.1, with a kubeconfig of their own. */
final class KubernetesServers implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;
    private final List<Integer> ports = FreePorts.take(3);
    private final String url = "https://127.0.0.1:" + ports.get(0);
    private final String token = UUID.randomUUID().toString();
    private final List<Process> processes = new ArrayList<>();
    private final Identity identity;
    private final HttpClient http;

    /** Skips the test if a program is not installed, except in CI. */
    KubernetesServers(Path directory) {
        Stream.of("etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "openssl")
                .forEach(InstalledPrograms::find);
        this.directory = directory;
        this.identity = new TestAuthority("kubernetes").issue(directory, "apiserver", "RSA", TestAuthority.tomorrow());
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(SslContexts.fromPem(identity.ca()))
                .build();
    }

    Path kubeconfig() {
        return directory.resolve("kubeconfig");
    }

    void start() throws IOException {
        Files.writeString(directory.resolve("tokens.csv"), token + ",admin,admin,system:masters\n");
        Files.writeString(kubeconfig(), """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: default}}]
                current-context: test
                """.formatted(url, identity.ca(), token));
        String clients = "http://127.0.0.1:" + ports.get(1);
        String peers = "http://127.0.0.1:" + ports.get(2);
        launch(
                "etcd",
                "--data-dir=etcd",
                "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients,
                "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers,
                "--initial-cluster=default=" + peers);
        launch(
                "kube-apiserver",
                "--etcd-servers=" + clients,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + ports.get(0),
                "--tls-cert-file=" + identity.certificate(),
                "--tls-private-key-file=" + identity.key(),
                "--token-auth-file=tokens.csv",
                "--authorization-mode=RBAC",
                "--service-cluster-ip-range=10.96.0.0/24",
                "--service-account-issuer=" + url,
                "--service-account-key-file=" + identity.key(),
                "--service-account-signing-key-file=" + identity.key());
        awaitResource("/readyz");
        launch(
                "kube-controller-manager",
                "--kubeconfig=" + kubeconfig(),
                "--secure-port=0",
                "--leader-elect=false",
                "--controllers=statefulset,disruption,serviceaccount,pvc-protection");
        awaitResource("/api/v1/namespaces/default/serviceaccounts/default");
    }

    private void launch(String name, String... options) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(InstalledPrograms.find(name).toString()));
        command.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile());
        builder.environment().clear();
        processes.add(builder.start());
    }

    private void awaitResource(String path) {
        await("the servers, whose logs are in " + directory)
                .atMost(TallyNodes.LONG)
                .failFast(() -> !processes.stream().allMatch(Process::isAlive))
                .ignoreException(UncheckedIOException.class)
                .until(() -> send("GET", path, "").statusCode() == 200);
    }

    /** Sends a request about a resource of the default namespace. An error, too, is a JSON document. */
    JsonNode request(String method, String resource, String body) {
        try {
            return JSON.readTree(
                    send(method, "/api/v1/namespaces/default/" + resource, body).body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    JsonNode get(String resource) {
        return request("GET", resource, "");
    }

    private HttpResponse<String> send(String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofSeconds(30))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
