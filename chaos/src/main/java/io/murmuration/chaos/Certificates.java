package io.murmuration.chaos;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Creates a self-signed certificate with the JDK's keytool. All nodes present it, and trust it as their CA. */
final class Certificates {
    private static final String NAME = "murmuration-chaos";

    private Certificates() {}

    /** Writes the PEM files, and returns the node options that turn TLS on. */
    static List<String> create(Path directory) throws IOException, InterruptedException {
        File store = Files.createDirectories(directory).resolve("node.p12").toFile();
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-validity", "3", "-startdate", "-1d"));
        command.addAll(List.of("-alias", NAME, "-dname", "CN=" + NAME, "-ext", "san=ip:127.0.0.1"));
        command.addAll(List.of("-keystore", store.toString(), "-storepass", NAME, "-J-XX:TieredStopAtLevel=1"));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        keytool.getOutputStream().close();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (keytool.waitFor() != 0) {
            throw new IOException("keytool cannot create a certificate: " + output);
        }
        try {
            KeyStore keys = KeyStore.getInstance(store, NAME.toCharArray());
            byte[] secret = keys.getKey(NAME, NAME.toCharArray()).getEncoded();
            String key = write(directory.resolve("node.key"), "PRIVATE KEY", secret);
            String certificate = write(
                    directory.resolve("node.crt"),
                    "CERTIFICATE",
                    keys.getCertificate(NAME).getEncoded());
            return List.of("--tls-certificate", certificate, "--tls-key", key, "--tls-ca", certificate);
        } catch (GeneralSecurityException e) {
            throw new IOException("The certificate from keytool cannot be read: " + e, e);
        }
    }

    private static String write(Path file, String type, byte[] bytes) throws IOException {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        return Files.writeString(file, "-----BEGIN " + type + "-----\n" + body + "\n-----END " + type + "-----\n")
                .toString();
    }
}
