package io.murmuration.security;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Named tokens, one to a line. Only the current lines count, so that a mistake in the file never keeps a revoked token
 * alive. Messages never quote it. Thread-safe.
 */
public final class TokensFile {
    /** The syntax of a bearer token (RFC 6750, section 2.1). */
    public static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._@-]{1,64}");
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    /** Also keeps the first characters of a half-written line from being a token. */
    private static final int TOKEN_LENGTH_MIN = 16;

    /**
     * How a port reads its file.
     *
     * @param key the setting that names the file
     * @param roles the choices for a word between the name and the token; empty if there is no such word
     * @param interval how long a change may go unnoticed
     * @param allOrNothing whether an invalid line also disables the other lines
     */
    public record Rules(String key, List<String> roles, int bytesMax, Duration interval, boolean allOrNothing) {}

    /** The role is empty in a file without roles. */
    public record Holder(String name, String role) {}

    private final Path file;
    private final Rules rules;
    private final Reloading<Map<String, Holder>> holdersByHash;

    /** Throws an IllegalArgumentException unless the whole file is valid now. */
    public TokensFile(Path file, Rules rules) {
        this.file = file;
        this.rules = rules;
        this.holdersByHash = new Reloading<>(
                rules.interval(),
                this::load,
                "Until then, " + (rules.allOrNothing() ? "all" : "the affected") + " tokens are refused.");
    }

    public Optional<Holder> find(String token) {
        return Optional.ofNullable(holdersByHash.get().get(hash(token)));
    }

    public static boolean matches(String presented, String token) {
        return hash(presented).equals(hash(token));
    }

    /** Only hashes are compared, so that the time of a comparison tells nothing about a token. */
    private static String hash(String token) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private Reloading.Loaded<Map<String, Holder>> load() {
        List<String> problems = new ArrayList<>();
        Map<String, Holder> holders = parse(read(problems).lines().toList(), problems);
        return problems.isEmpty()
                ? new Reloading.Loaded<>(holders, null)
                : new Reloading.Loaded<>(
                        rules.allOrNothing() ? Map.of() : holders,
                        "The tokens file " + file + " (" + rules.key() + ") is not valid: "
                                + String.join("; ", problems.stream().limit(3).toList()) + ". Correct it.");
    }

    private String read(List<String> problems) {
        // A pipe would be empty from the second lookup on, or block it.
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            problems.add("it is not a regular file, so it cannot be read again and again");
            return "";
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(rules.bytesMax() + 1);
            if (bytes.length <= rules.bytesMax()) {
                return new String(bytes, StandardCharsets.UTF_8);
            }
            problems.add("it exceeds " + rules.bytesMax() + " bytes");
        } catch (IOException unreadable) {
            problems.add("it cannot be read (" + unreadable + ")");
        }
        return "";
    }

    private Map<String, Holder> parse(List<String> lines, List<String> problems) {
        Map<String, Holder> holders = new HashMap<>();
        Map<String, Integer> firstLines = new HashMap<>();
        for (int number = 1; number <= lines.size(); number++) {
            String line = lines.get(number - 1).replace(BYTE_ORDER_MARK, "").strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] words = line.split("\\s+", -1);
            String problem = problemOf(words);
            if (problem != null) {
                problems.add("line " + number + " " + problem);
                continue;
            }
            String hash = hash(words[words.length - 1]);
            Integer first = firstLines.putIfAbsent(hash, number);
            if (first == null) {
                holders.put(hash, new Holder(words[0], rules.roles().isEmpty() ? "" : words[1]));
            } else {
                holders.remove(hash);
                problems.add("line " + number + " repeats the token of line " + first);
            }
        }
        return holders;
    }

    private @Nullable String problemOf(String[] words) {
        boolean hasRole = !rules.roles().isEmpty();
        String token = words[words.length - 1];
        if (words.length != (hasRole ? 3 : 2)) {
            return hasRole ? "must have the three words NAME ROLE TOKEN" : "must have the two words NAME TOKEN";
        } else if (!NAME.matcher(words[0]).matches()) {
            return "needs a name of 1 to 64 letters, digits and ._@-";
        } else if (hasRole && !rules.roles().contains(words[1])) {
            return "needs the role " + String.join(" or ", rules.roles());
        } else if (token.length() < TOKEN_LENGTH_MIN || !TOKEN.matcher(token).matches()) {
            return "needs a token of at least " + TOKEN_LENGTH_MIN
                    + " letters, digits and -._~+/, such as the output of openssl rand -hex 32";
        }
        return null;
    }
}
