package io.murmuration.http;

import io.murmuration.security.KeyPairs;
import io.murmuration.security.PemFiles;
import io.murmuration.security.Reloading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** The server's side of TLS, from PEM files that may be replaced at any time. Thread-safe. */
final class ServerTls {
    private final HttpSettings.Tls files;
    private final Reloading<SSLContext> context;

    /** An unchanged chain keeps its context, and with it the sessions that clients resume. */
    private @Nullable SSLContext loaded;

    private List<X509Certificate> loadedChain = List.of();

    ServerTls(HttpSettings.Tls files) {
        this.files = files;
        context = new Reloading<>(Duration.ofSeconds(1), this::reload, "Until then, the previous certificate is used.");
    }

    SSLEngine newEngine() {
        SSLEngine engine = context.get().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        return engine;
    }

    private synchronized Reloading.Loaded<SSLContext> reload() {
        try {
            return new Reloading.Loaded<>(load(), null);
        } catch (IllegalArgumentException invalid) {
            String problem = "murmuration.http.tls: " + invalid.getMessage();
            if (loaded == null) {
                throw new IllegalArgumentException(problem, invalid);
            }
            return new Reloading.Loaded<>(loaded, problem);
        }
    }

    private SSLContext load() {
        for (Path file : List.of(files.certificate(), files.key())) {
            // A pipe would block the next handshake.
            if (Files.exists(file) && !Files.isRegularFile(file)) {
                throw new IllegalArgumentException(file + " is not a regular file. Correct the path.");
            }
        }
        List<X509Certificate> chain = PemFiles.certificates("certificate", files.certificate());
        if (loaded != null && chain.equals(loadedChain)) {
            return loaded;
        }
        PrivateKey key = KeyPairs.keyOf(chain, files.certificate(), files.key());
        try {
            chain.get(0).checkValidity();
            SSLContext created = SSLContext.getInstance("TLS");
            created.init(KeyPairs.managers(chain, key), null, null);
            loaded = created;
            loadedChain = chain;
            return created;
        } catch (GeneralSecurityException | IOException unusable) {
            throw new IllegalArgumentException(
                    "The TLS certificate " + files.certificate() + " is not usable (" + unusable + "). Replace it.",
                    unusable);
        }
    }
}
