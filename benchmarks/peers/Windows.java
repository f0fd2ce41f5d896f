package peers;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Scanner;

/** Keeps a cluster of the harness running, and has the harness measure one window for each line of standard input. */
final class Windows {
    /** Load before a window: the system has been idle. */
    private static final long SETTLE_MILLIS = 300;

    private static final int DRAIN_SECONDS = 30;

    private Windows() {}

    public static void main(String[] arguments) {
        PrintStream answers = System.out;
        System.setOut(System.err);
        // Clients of some systems leave threads that never end.
        try {
            serve(arguments[0], new Ports(Integer.parseInt(arguments[1])), Path.of(arguments[2]), answers);
            System.exit(0);
        } catch (Throwable failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    private static void serve(String name, Ports ports, Path folder, PrintStream answers) throws Exception {
        String type = "peers." + name + "." + Character.toUpperCase(name.charAt(0)) + name.substring(1) + "Peer";
        Peer peer = Class.forName(type).asSubclass(Peer.class).getConstructor().newInstance();
        Bench bench = new Bench(peer, name, ports, folder);
        try (Scanner asked = new Scanner(System.in)) {
            bench.start();
            while (asked.hasNext()) {
                String what = asked.next();
                answers.println(what.equals("settings")
                        ? peer.settings()
                        : window(bench, what.equals("read"), asked.nextInt(), asked.nextInt(), asked.nextInt()));
            }
        } finally {
            bench.stop();
            bench.errors.forEach((error, count) -> System.err.println(name + ", " + count + " times: " + error));
        }
    }

    private static String window(Bench bench, boolean read, int open, int payload, int seconds) throws Exception {
        Bench.Load load = bench.new Load(read, open, payload).go();
        Thread.sleep(SETTLE_MILLIS);
        String unclosed = bench.window(load, read, open, payload, seconds);
        if (!load.finish(DRAIN_SECONDS)) {
            throw new IllegalStateException("Requests are still open " + DRAIN_SECONDS + " s after their window.");
        }
        return unclosed + "}";
    }
}
