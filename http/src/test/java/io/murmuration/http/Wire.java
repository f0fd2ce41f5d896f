package io.murmuration.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.codec.cbor.Parsers;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** One HTTP connection on loopback. Unlike the JDK's client, it sends any header and can be closed at any time. */
final class Wire implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper(Parsers.json());

    /** The body of a chunked response is left for {@link #event}. */
    record Reply(int status, Map<String, String> headers, String body) {
        JsonNode json() throws IOException {
            return JSON.readTree(body);
        }

        /** The status and the body; of a problem, the status, the code and the outcome. */
        String summary() throws IOException {
            return "application/problem+json".equals(headers.get("Content-Type"))
                    ? status + " " + json().get("type").asText().replace("urn:murmuration:problem:", "") + " "
                            + json().get("outcome").asText()
                    : (status + " " + body).strip();
        }
    }

    private final Socket socket;
    private final InputStream in;

    Wire(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    Wire(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(20_000);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    static Reply get(int port, String path, String... headers) throws IOException {
        try (Wire wire = new Wire(port)) {
            return wire.send("GET", path, "", headers).receive();
        }
    }

    static Reply post(int port, String path, String body, String... headers) throws IOException {
        try (Wire wire = new Wire(port)) {
            return wire.send("POST", path, body, headers).receive();
        }
    }

    /** The body of an Add. */
    static String add(String name, long amount) {
        return "{\"name\":\"" + name + "\",\"amount\":\"" + amount + "\"}";
    }

    Wire send(String method, String path, String body, String... headers) throws IOException {
        return send(method, path, body.getBytes(UTF_8), headers);
    }

    /** Adds Host, Content-Type and Content-Length, unless the headers replace them. */
    Wire send(String method, String path, byte[] body, String... headers) throws IOException {
        StringBuilder head = new StringBuilder(method + " " + path + " HTTP/1.1\r\n");
        List.of(headers).forEach(header -> head.append(header).append("\r\n"));
        String given = head.toString();
        if (!given.contains("\nHost:")) {
            head.append("Host: 127.0.0.1:").append(socket.getPort()).append("\r\n");
        }
        if (body.length > 0 && !given.contains("\nContent-Type:")) {
            head.append("Content-Type: application/json\r\n");
        }
        if (!given.contains("\nContent-Length:") && !given.contains("\nTransfer-Encoding:")) {
            head.append("Content-Length: ").append(body.length).append("\r\n");
        }
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes((head + "\r\n").getBytes(ISO_8859_1));
        request.writeBytes(body);
        socket.getOutputStream().write(request.toByteArray());
        return this;
    }

    /** Sends the connection's last request. The body follows only when the server has read the headers. */
    Wire sendLast(String version, String method, String path, String body) throws IOException {
        String head = method + " " + path + " HTTP/" + version + "\r\nHost: localhost\r\nExpect: 100-continue\r\n"
                + (version.equals("1.0") ? "" : "Connection: close\r\n") + "Idempotency-Key: " + UUID.randomUUID()
                + "\r\nContent-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(ISO_8859_1));
        assertThat(receive().status()).isEqualTo(100);
        socket.getOutputStream().write(body.getBytes(ISO_8859_1));
        return this;
    }

    Wire halfClose() throws IOException {
        socket.shutdownOutput();
        return this;
    }

    boolean hasResponse() throws IOException {
        return in.available() > 0;
    }

    Reply receive() throws IOException {
        int status = Integer.parseInt(line().substring(9, 12));
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line = line(); !line.isEmpty(); line = line()) {
            int colon = line.indexOf(':');
            headers.put(line.substring(0, colon), line.substring(colon + 1).strip());
        }
        int length = Integer.parseInt(headers.getOrDefault("Content-Length", "0"));
        return new Reply(status, headers, new String(in.readNBytes(length), UTF_8));
    }

    /** The next chunk, which is one event or comment; empty at the end of the stream. */
    String event() throws IOException {
        String chunk = new String(in.readNBytes(Integer.parseInt(line(), 16)), UTF_8);
        line();
        return chunk;
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("The server has closed the connection.");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
