package io.murmuration.security;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/** Joins a certificate chain with its private key. */
public final class KeyPairs {
    /** The key store exists only in memory, but the JDK requires a password. */
    private static final char[] PASSWORD = "in-memory".toCharArray();

    private KeyPairs() {}

    /** Reads the key of a chain's first certificate. {@code file} is where the chain is from. */
    public static PrivateKey keyOf(List<X509Certificate> chain, Path file, Path key) {
        try {
            return keyOf(chain.get(0), file, key);
        } catch (IllegalArgumentException mismatch) {
            requireOwnCertificateFirst(chain, file, key);
            throw mismatch;
        }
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

    /** Presents the chain in handshakes. */
    public static KeyManager[] managers(List<X509Certificate> chain, PrivateKey key)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("key", key, PASSWORD, chain.toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD);
        return keys.getKeyManagers();
    }
}
