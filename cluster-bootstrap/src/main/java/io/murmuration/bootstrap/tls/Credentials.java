package io.murmuration.bootstrap.tls;

import io.murmuration.security.KeyPairs;
import io.murmuration.security.PemFiles;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.X509TrustManager;

/**
 * The content of a certificate file, a key file and a CA file. Equal if the content is equal.
 *
 * @param file the certificate file, for error messages
 * @param chain the certificate, followed by any intermediate certificates
 * @param key the certificate's private key
 * @param authorities the trusted certificates
 */
record Credentials(Path file, List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {
    /** Reads the files. Throws an IllegalArgumentException unless the key matches and the certificate is valid now. */
    static Credentials read(Path certificate, Path key, Path ca) {
        List<X509Certificate> chain = PemFiles.certificates("certificate", certificate);
        PrivateKey privateKey = KeyPairs.keyOf(chain, certificate, key);
        Credentials credentials = new Credentials(certificate, chain, privateKey, PemFiles.certificates("CA", ca));
        credentials.requireCurrent(credentials.certificate());
        return credentials;
    }

    X509Certificate certificate() {
        return chain.get(0);
    }

    /** Throws unless a node with the same CA file would accept this certificate from a server and from a client. */
    void requireValidForNode() {
        requireCurrent(certificate()); // The JDK skips this if the CA file holds the certificate itself.
        X509Certificate[] presented = chain.toArray(X509Certificate[]::new);
        try {
            X509TrustManager trust = SslContexts.trustManager(authorities);
            trust.checkServerTrusted(presented, "UNKNOWN"); // the key exchange that the JDK reports for TLS 1.3
            trust.checkClientTrusted(presented, key.getAlgorithm());
        } catch (CertificateException rejected) {
            // Only now, because the JDK accepts a chain with an expired certificate that it does not need.
            chain.forEach(this::requireCurrent);
            throw new IllegalArgumentException(
                    "Other nodes would reject the TLS certificate " + file + " (" + rejected.getMessage()
                            + "). It was issued by " + certificate().getIssuerX500Principal()
                            + ", and the CA file has "
                            + authorities.stream()
                                    .limit(5)
                                    .map(X509Certificate::getSubjectX500Principal)
                                    .toList()
                            + ". Use a certificate from one of these authorities, followed by any intermediate"
                            + " certificates, that allows both serverAuth and clientAuth.",
                    rejected);
        }
    }

    private void requireCurrent(X509Certificate link) {
        String name = link.equals(certificate())
                ? "The TLS certificate " + file
                : "The intermediate certificate " + link.getSubjectX500Principal() + " in " + file;
        Instant now = Instant.now();
        Instant from = link.getNotBefore().toInstant();
        Instant until = link.getNotAfter().toInstant();
        if (now.isAfter(until)) {
            throw new IllegalArgumentException(name + " expired at " + until + ". Renew it.");
        }
        if (now.isBefore(from)) {
            throw new IllegalArgumentException(name + " is not valid before " + from + ", and it is now " + now
                    + ". Check the clocks of this machine and of the issuer.");
        }
    }

    /** Omits the private key. */
    @Override
    public String toString() {
        return "subject=\"" + certificate().getSubjectX500Principal() + "\" serial="
                + certificate().getSerialNumber().toString(16) + " expires="
                + certificate().getNotAfter().toInstant() + " authorities=" + authorities.size();
    }
}
