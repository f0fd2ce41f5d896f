package io.murmuration.tool.client;

import io.murmuration.bootstrap.tls.SslContexts;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say which nodes to contact, and with which credentials. */
public final class Connection {
    private static final String TOKEN_VARIABLE = "MURMURATION_ADMIN_TOKEN";
    private static final int TOKEN_BYTES_MAX = 8192;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    @Option(
            names = "--url",
            split = ",",
            paramLabel = "URL",
            description = "A node's management port, such as http://127.0.0.1:7626. Default: MURMURATION_URL.")
    private List<String> urls = new ArrayList<>();

    @Option(
            names = "--discover",
            description = "Ask the nodes in --url for all other members, and use them as if they were listed. They"
                    + " receive the credentials too.")
    private boolean discover;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "A file with the admin token. Default: the value of " + TOKEN_VARIABLE + ".")
    private @Nullable Path tokenFile;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "The CA of the nodes' certificates, in PEM. Default: MURMURATION_TLS_CA.")
    private @Nullable String ca = variable("MURMURATION_TLS_CA");

    @Option(
            names = "--tls-certificate",
            paramLabel = "FILE",
            description = "A client certificate, in PEM. Default: MURMURATION_TLS_CERTIFICATE.")
    private @Nullable String certificate = variable("MURMURATION_TLS_CERTIFICATE");

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Its key, in PEM. Default: MURMURATION_TLS_KEY.")
    private @Nullable String key = variable("MURMURATION_TLS_KEY");

    private List<NodeClient> listed = List.of();

    public boolean discovers() {
        return discover;
    }

    /** One client for each node; at least one. With {@code --discover}, each call asks for the nodes again. */
    public List<NodeClient> open() {
        return discovers() ? new MemberDiscovery(listed()).all() : listed();
    }

    /** One client for each URL, in order; at least one. */
    public List<NodeClient> listed() {
        if (listed.isEmpty()) {
            listed = connect();
        }
        return listed;
    }

    /** Whether the options or the environment name any node. */
    public boolean isGiven() {
        return urlCount() > 0;
    }

    public int urlCount() {
        return given().size();
    }

    /** The options with which another command reaches the same nodes. They never include the token itself. */
    public List<String> arguments() {
        List<String> urlsGiven =
                given().stream().map(url -> parse(url).toString()).toList();
        List<String> words = new ArrayList<>(List.of("--url", String.join(",", urlsGiven)));
        if (discover) {
            words.add("--discover");
        }
        addFile(words, "--token-file", tokenFile);
        addFile(words, "--tls-ca", ca);
        addFile(words, "--tls-certificate", certificate);
        addFile(words, "--tls-key", key);
        return words;
    }

    private static void addFile(List<String> words, String option, @Nullable Object file) {
        if (file != null) {
            words.addAll(
                    List.of(option, Path.of(file.toString()).toAbsolutePath().toString()));
        }
    }

    private List<String> given() {
        String fallback = variable("MURMURATION_URL");
        return urls.isEmpty() && fallback != null ? List.of(fallback.split(",")) : urls;
    }

    private List<NodeClient> connect() {
        List<String> given = given();
        if (given.isEmpty()) {
            throw CommandException.unusable(
                    "Name a node's management port with --url or MURMURATION_URL, such as http://127.0.0.1:7626.");
        }
        List<URI> nodes = given.stream().map(Connection::parse).distinct().toList();
        HttpClient http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                // A redirect could carry the token to another host.
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(CONNECT_TIMEOUT)
                .sslContext(sslContext(
                        nodes.stream().anyMatch(url -> url.getScheme().equals("https"))))
                .build();
        String token = token();
        return nodes.stream().map(url -> new NodeClient(http, url, token)).toList();
    }

    static URI parse(String text) {
        try {
            URI url = new URI(text.strip().replaceFirst("/+$", ""));
            if (url.getRawUserInfo() != null) {
                throw CommandException.unusable("A URL must not contain credentials. Set " + TOKEN_VARIABLE + ".");
            }
            if (("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
                    && url.getHost() != null
                    && url.getPort() <= 65_535
                    && url.getRawQuery() == null
                    && url.getRawFragment() == null) {
                return url;
            }
        } catch (URISyntaxException malformed) {
            throw invalid(text);
        }
        throw invalid(text);
    }

    private static CommandException invalid(String url) {
        return CommandException.unusable("\"" + url + "\" is not the URL of a management port. Write it like"
                + " http://127.0.0.1:7626, or with https:// if the node uses TLS.");
    }

    private SSLContext sslContext(boolean needed) {
        try {
            if (!needed) {
                // The default context would spend time on loading the JDK's trust store.
                SSLContext unused = SSLContext.getInstance("TLS");
                unused.init(new KeyManager[0], new TrustManager[0], null);
                return unused;
            } else if (certificate == null && key == null) {
                return ca == null ? SSLContext.getDefault() : SslContexts.fromPem(Path.of(ca));
            } else if (certificate == null || key == null || ca == null) {
                throw CommandException.unusable(
                        "A client certificate needs all of --tls-certificate, --tls-key and --tls-ca.");
            }
            return SslContexts.fromPem(Path.of(ca), Path.of(certificate), Path.of(key));
        } catch (GeneralSecurityException | IllegalArgumentException unusable) {
            throw CommandException.unusable(String.valueOf(unusable.getMessage()));
        }
    }

    /** The JDK's own check of a header would quote the token in its message. */
    private @Nullable String token() {
        String token = tokenFile == null ? variable(TOKEN_VARIABLE) : read(tokenFile);
        if (token != null && !token.matches("\\p{Graph}+")) {
            throw CommandException.unusable("The admin token in " + (tokenFile == null ? TOKEN_VARIABLE : tokenFile)
                    + " is empty, or has spaces or characters outside ASCII. Use the token of the nodes.");
        }
        return token;
    }

    private static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(TOKEN_BYTES_MAX), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw CommandException.unusable("The token file " + file + " cannot be read (" + e + ").");
        }
    }

    private static @Nullable String variable(String name) {
        String value = System.getenv(name);
        return value == null || value.isBlank() ? null : value.strip();
    }
}
