package io.murmuration.bootstrap.tls;

import io.murmuration.security.KeyPairs;
import io.murmuration.security.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Creates the JDK's {@link SSLContext} from PEM files, for example for a client of the management port. */
public final class SslContexts {

    private SslContexts() {}

    /**
     * Returns a context that presents no certificate.
     *
     * @param ca the trusted certificate authorities
     * @return the context
     * @throws IllegalArgumentException if the file is unusable; the message gives the remedy
     */
    public static SSLContext fromPem(Path ca) {
        return context(new KeyManager[0], PemFiles.certificates("CA", ca));
    }

    /**
     * Returns a context that presents a certificate.
     *
     * @param ca the trusted certificate authorities
     * @param certificate the certificate, followed by any intermediate certificates
     * @param key its unencrypted private key, in PKCS#8, PKCS#1 or SEC 1 format
     * @return the context
     * @throws IllegalArgumentException if a file is unusable, the key does not match or the certificate has expired
     */
    public static SSLContext fromPem(Path ca, Path certificate, Path key) {
        return of(Credentials.read(certificate, key, ca));
    }

    static SSLContext of(Credentials credentials) {
        try {
            return context(KeyPairs.managers(credentials.chain(), credentials.key()), credentials.authorities());
        } catch (GeneralSecurityException | IOException failure) {
            throw unusable(failure);
        }
    }

    static X509TrustManager trustManager(List<X509Certificate> authorities) {
        try {
            KeyStore store = emptyStore();
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry("ca-" + store.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            return (X509TrustManager) trust.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException failure) {
            throw unusable(failure);
        }
    }

    private static SSLContext context(KeyManager[] keys, List<X509Certificate> authorities) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {trustManager(authorities)}, null);
            return context;
        } catch (GeneralSecurityException failure) {
            throw unusable(failure);
        }
    }

    /** JKS, because PKCS #12 spends tens of milliseconds on deriving a key from the password. */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    private static IllegalArgumentException unusable(Exception failure) {
        return new IllegalArgumentException("The JDK cannot use the TLS files: " + failure.getMessage(), failure);
    }
}
