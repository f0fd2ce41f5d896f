package io.murmuration.testkit.jvm;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The child's side of a {@link JvmNode}. It reports readiness to the parent, answers requests from standard input, and
 * halts the JVM as soon as the parent's exit closes that input. The child may print other output, as long as it prints
 * whole lines. Thread-safe.
 */
public final class JvmChild {
    /** The exit code of a child whose parent has exited. */
    public static final int PARENT_GONE = 86;

    static final String READY = "READY";
    static final String ANSWER = "ANSWER ";

    private JvmChild() {}

    /**
     * Starts a thread that answers the parent's requests, and halts this JVM when the parent exits.
     *
     * @param service answers a request with one line. If it throws or its stage fails, the answer is {@code "!"}
     *     followed by the exception. It runs on the reading thread, so it must not block
     */
    public static void serve(Function<String, ? extends CompletionStage<String>> service) {
        Thread reader = new Thread(() -> read(service), "parent");
        reader.setDaemon(true);
        reader.start();
    }

    /** Halts this JVM when the parent exits, and refuses all requests until then. */
    public static void endWithParent() {
        serve(request ->
                CompletableFuture.failedFuture(new IllegalStateException("This child serves no requests: " + request)));
    }

    /**
     * Tells the parent that this child is ready.
     *
     * @param note one line for the parent; may be empty
     */
    public static void ready(String note) {
        print(READY + " " + note);
    }

    private static void read(Function<String, ? extends CompletionStage<String>> service) {
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                int space = line.indexOf(' ');
                answer(line.substring(0, Math.max(space, 0)), line.substring(space + 1), service);
            }
        } catch (IOException e) {
            System.err.println("Cannot read from the parent: " + e);
        }
        // No graceful shutdown: the children of a killed parent must exit at once.
        Runtime.getRuntime().halt(PARENT_GONE);
    }

    private static void answer(String id, String request, Function<String, ? extends CompletionStage<String>> service) {
        CompletionStage<String> answer;
        try {
            answer = Objects.requireNonNull(service.apply(request), "The service returned no stage.");
        } catch (RuntimeException | Error failure) {
            // For example, a failed assertion. This thread must survive, because it detects the parent's exit.
            answer = CompletableFuture.failedFuture(failure);
        }
        CompletableFuture<Void> printed = answer.handle((text, failure) -> failure == null ? text : "!" + failure)
                .thenAccept(text -> print(ANSWER + id + " " + text))
                .toCompletableFuture();
        if (printed.isCompletedExceptionally()) {
            System.err.println("The answer to " + id + " could not be printed.");
        }
    }

    /** Removes line breaks. Both sides read lines, and either character ends one. */
    static String inOneLine(String text) {
        return text.replace('\n', ' ').replace('\r', ' ');
    }

    /** Prints in UTF-8, which the parent expects, instead of the locale's charset. */
    private static void print(String text) {
        byte[] line = (inOneLine(text) + "\n").getBytes(StandardCharsets.UTF_8);
        System.out.write(line, 0, line.length);
        System.out.flush();
    }
}
