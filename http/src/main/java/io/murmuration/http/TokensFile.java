package io.murmuration.http;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Callers' tokens, one {@code NAME TOKEN} to a line. While the file is invalid no token counts, so that a mistake in it
 * never keeps a revoked token alive. Messages never quote it. Thread-safe.
 */
final class TokensFile {
    private static final String KEY = "tokens-file";

    /** RFC 6750, section 2.1. The minimum length also keeps a half-written line from being a token. */
    private static final Pattern LINE = Pattern.compile("[A-Za-z0-9._@-]{1,64}\\s+[A-Za-z0-9._~+/-]{16,}=*");

    /** By the token's hash, so that the time of a lookup tells nothing about any token. */
    private final Reloading<Map<String, String>> callers;

    TokensFile(Path file) {
        callers = new Reloading<>(() -> read(file), previous -> Map.of(), "Until then, all tokens are refused.");
    }

    Optional<String> callerOf(String token) {
        return Optional.ofNullable(callers.get().get(hash(token)));
    }

    private static Map<String, String> read(Path file) {
        List<String> lines = new String(Reloading.read(file, KEY), StandardCharsets.UTF_8)
                .replace("\uFEFF", "")
                .lines()
                .toList();
        Map<String, String> callers = new HashMap<>();
        for (int number = 1; number <= lines.size(); number++) {
            String line = lines.get(number - 1).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            if (!LINE.matcher(line).matches()) {
                throw Reloading.invalid(
                        file,
                        KEY,
                        "line " + number + " must have a name of letters, digits and ._@-, then a token of at least 16"
                                + " letters, digits and -._~+/, such as the output of openssl rand -hex 32");
            }
            String[] words = line.split("\\s+", -1);
            if (callers.put(hash(words[1]), words[0]) != null) {
                throw Reloading.invalid(file, KEY, "line " + number + " repeats an earlier token");
            }
        }
        return callers;
    }

    private static String hash(String token) {
        return HexFormat.of().formatHex(IdempotencyKeys.sha256(token));
    }
}
