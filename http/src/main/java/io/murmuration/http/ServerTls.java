package io.murmuration.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** The server's side of TLS, from PEM files that may be replaced at any time. Thread-safe. */
final class ServerTls {
    private static final String CERTIFICATE = "tls.certificate";
    private static final String KEY = "tls.key";
    private static final Pattern PKCS8 = Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]+)-----END");

    /** The key store exists only in memory, but the JDK requires a password. */
    private static final char[] PASSWORD = "in-memory".toCharArray();

    private final HttpSettings.Tls files;
    private final Reloading<SSLContext> context;

    /** Unchanged files keep their context, and with it the sessions that clients resume. */
    private @Nullable SSLContext loaded;

    private byte[][] loadedFrom = {};

    ServerTls(HttpSettings.Tls files) {
        this.files = files;
        context = new Reloading<>(this::load, previous -> previous, "Until then, the previous certificate is used.");
    }

    SSLEngine newEngine() {
        SSLEngine engine = context.get().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        return engine;
    }

    private synchronized SSLContext load() {
        byte[][] contents = {Reloading.read(files.certificate(), CERTIFICATE), Reloading.read(files.key(), KEY)};
        if (loaded != null && Arrays.deepEquals(contents, loadedFrom)) {
            return loaded;
        }
        Certificate[] chain = chain(files.certificate(), contents[0]);
        PrivateKey key = key(files.key(), contents[1], chain[0].getPublicKey());
        try {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry("key", key, PASSWORD, chain);
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, PASSWORD);
            SSLContext created = SSLContext.getInstance("TLS");
            created.init(keys.getKeyManagers(), null, null);
            loaded = created;
            loadedFrom = contents;
            return created;
        } catch (GeneralSecurityException | IOException unusable) {
            throw Reloading.invalid(files.certificate(), CERTIFICATE, "the JDK cannot use it (" + unusable + ")");
        }
    }

    private static Certificate[] chain(Path file, byte[] pem) {
        try {
            Certificate[] chain = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(pem))
                    .toArray(Certificate[]::new);
            if (chain.length == 0) {
                throw new CertificateException("it is empty");
            }
            ((X509Certificate) chain[0]).checkValidity();
            return chain;
        } catch (CertificateException invalid) {
            throw Reloading.invalid(
                    file, CERTIFICATE, "it must begin with a current certificate in PEM format (" + invalid + ")");
        }
    }

    private static PrivateKey key(Path file, byte[] pem, PublicKey certified) {
        Matcher block = PKCS8.matcher(new String(pem, StandardCharsets.US_ASCII));
        if (!block.find()) {
            throw Reloading.invalid(
                    file, KEY, "it must hold an unencrypted PKCS#8 key, such as the output of openssl pkey -in FILE");
        }
        try {
            PrivateKey key = KeyFactory.getInstance(certified.getAlgorithm())
                    .generatePrivate(
                            new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(block.group(1))));
            if (arePair(key, certified)) {
                return key;
            }
            throw new GeneralSecurityException("their signatures differ");
        } catch (GeneralSecurityException | IllegalArgumentException other) {
            throw Reloading.invalid(
                    file, KEY, "it is not the key of the first certificate (" + other.getMessage() + ")");
        }
    }

    private static boolean arePair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (certified.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> certified.getAlgorithm();
                });
        signature.initSign(key);
        signature.update((byte) 0);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update((byte) 0);
        return signature.verify(signed);
    }
}
