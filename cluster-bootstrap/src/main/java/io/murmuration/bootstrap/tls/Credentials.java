package io.murmuration.bootstrap.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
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
        PrivateKey privateKey;
        try {
            privateKey = keyOf(chain.get(0), certificate, key);
        } catch (IllegalArgumentException mismatch) {
            requireOwnCertificateFirst(chain, certificate, key);
            throw mismatch;
        }
        Credentials credentials = new Credentials(certificate, chain, privateKey, PemFiles.certificates("CA", ca));
        credentials.requireCurrent(credentials.certificate());
        return credentials;
    }

    private static PrivateKey keyOf(X509Certificate own, Path file, Path key) {
        PrivateKey privateKey = PemFiles.privateKey(key, own.getPublicKey());
        if (!matches(privateKey, own.getPublicKey())) {
            throw new IllegalArgumentException("The TLS key file " + key + " does not match the first certificate in "
                    + file + " (" + own.getSubjectX500Principal() + "). Use the key that the certificate was"
                    + " issued for.");
        }
        return privateKey;
    }

    private static void requireOwnCertificateFirst(List<X509Certificate> chain, Path file, Path key) {
        for (int i = 1; i < chain.size(); i++) {
            if (hasKey(chain.get(i), key)) {
                throw new IllegalArgumentException("The chain in the TLS certificate file " + file + " is in "
                        + (i == chain.size() - 1 ? "reverse" : "the wrong") + " order: the key belongs to certificate "
                        + (i + 1) + " of " + chain.size() + " (" + chain.get(i).getSubjectX500Principal()
                        + "). Put that one first, and each issuer after the certificate that it has signed.");
            }
        }
    }

    private static boolean hasKey(X509Certificate certificate, Path key) {
        try {
            return matches(PemFiles.privateKey(key, certificate.getPublicKey()), certificate.getPublicKey());
        } catch (IllegalArgumentException otherAlgorithm) {
            return false;
        }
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

    private static boolean matches(PrivateKey key, PublicKey certified) {
        String algorithm = switch (certified.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
            default ->
                throw new IllegalArgumentException("The TLS certificate has a key of type " + certified.getAlgorithm()
                        + ", which is not supported. Use an RSA, EC or Ed25519 key.");
        };
        byte[] data = certified.getEncoded(); // Any data will do, but EdDSA needs some.
        Signature signature;
        byte[] signed;
        try {
            signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(data);
            signed = signature.sign();
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalArgumentException(
                    "The JDK cannot sign with the TLS key (" + unsupported.getMessage()
                            + "). Use an RSA key, an Ed25519 key, or an EC key on the curve P-256, P-384 or P-521.",
                    unsupported);
        }
        try {
            signature.initVerify(certified);
            signature.update(data);
            return signature.verify(signed);
        } catch (GeneralSecurityException mismatch) {
            return false;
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
