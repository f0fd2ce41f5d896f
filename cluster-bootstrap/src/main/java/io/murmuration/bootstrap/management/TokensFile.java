package io.murmuration.bootstrap.management;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Named tokens, one {@code NAME ROLE TOKEN} to a line. The file is read for each lookup, and only its current valid
 * lines count, so that a mistake in it never keeps a revoked token alive. Messages never quote it. Thread-safe.
 */
final class TokensFile {
    static final String KEY = "murmuration.admin.tokens-file";

    /** The syntax of a bearer token (RFC 6750, section 2.1). */
    static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

    private static final Logger LOG = LoggerFactory.getLogger(TokensFile.class);
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._@-]{1,64}");
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final int BYTES_MAX = 64 * 1024;
    /** Also keeps the first characters of a half-written line from being a token. */
    private static final int TOKEN_LENGTH_MIN = 16;

    private record Content(Map<String, Caller> callers, List<String> problems) {}

    private final Path file;
    private List<String> reported = List.of();

    /** Throws an IllegalArgumentException unless the whole file is valid now. */
    TokensFile(Path file) {
        this.file = file;
        List<String> problems = read().problems();
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(describe(problems));
        }
    }

    Optional<Caller> find(String token) {
        Content content = read();
        report(content.problems());
        return content.callers().entrySet().stream()
                .filter(entry -> matches(token, entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** The time taken depends only on the length of the first argument of isEqual, which the client knows. */
    static boolean matches(String presented, String token) {
        return MessageDigest.isEqual(
                presented.getBytes(StandardCharsets.UTF_8), token.getBytes(StandardCharsets.UTF_8));
    }

    private synchronized void report(List<String> problems) {
        if (!problems.isEmpty() && !problems.equals(reported)) {
            LOG.warn("{} Until then, the affected tokens are refused.", describe(problems));
        }
        reported = problems;
    }

    private String describe(List<String> problems) {
        return "The tokens file " + file + " (" + KEY + ") is not valid: "
                + String.join("; ", problems.stream().limit(3).toList()) + ". Correct it.";
    }

    private Content read() {
        // A pipe would be empty from the second lookup on, or block it.
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            return new Content(Map.of(), List.of("it is not a regular file, so it cannot be read again and again"));
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            return bytes.length > BYTES_MAX
                    ? new Content(Map.of(), List.of("it exceeds " + BYTES_MAX + " bytes"))
                    : parse(new String(bytes, StandardCharsets.UTF_8).lines().toList());
        } catch (IOException unreadable) {
            return new Content(Map.of(), List.of("it cannot be read (" + unreadable + ")"));
        }
    }

    private static Content parse(List<String> lines) {
        Map<String, Caller> callers = new HashMap<>();
        Map<String, Integer> firstLines = new HashMap<>();
        List<String> problems = new ArrayList<>();
        for (int number = 1; number <= lines.size(); number++) {
            String line = lines.get(number - 1).replace(BYTE_ORDER_MARK, "").strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] words = line.split("\\s+", -1);
            Optional<String> problem = problemOf(words);
            if (problem.isPresent()) {
                problems.add("line " + number + " " + problem.get());
                continue;
            }
            Integer first = firstLines.putIfAbsent(words[2], number);
            if (first == null) {
                callers.put(words[2], new Caller("token:" + words[0], words[1].equals("admin")));
            } else {
                callers.remove(words[2]);
                problems.add("line " + number + " repeats the token of line " + first);
            }
        }
        return new Content(callers, problems);
    }

    private static Optional<String> problemOf(String[] words) {
        if (words.length != 3) {
            return Optional.of("must have the three words NAME ROLE TOKEN");
        } else if (!NAME.matcher(words[0]).matches()) {
            return Optional.of("needs a name of 1 to 64 letters, digits and ._@-");
        } else if (!words[1].equals("admin") && !words[1].equals("read-only")) {
            return Optional.of("needs the role admin or read-only");
        } else if (words[2].length() < TOKEN_LENGTH_MIN
                || !TOKEN.matcher(words[2]).matches()) {
            return Optional.of("needs a token of at least " + TOKEN_LENGTH_MIN
                    + " letters, digits and -._~+/, such as the output of openssl rand -hex 32");
        }
        return Optional.empty();
    }
}
