package io.murmuration.examples.bank.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.examples.bank.client.BankClient;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.payments.LoadProgress;
import io.murmuration.examples.bank.payments.Loader;
import io.murmuration.examples.bank.payments.PaymentFile;
import io.murmuration.examples.bank.payments.ProgressFiles;
import io.murmuration.examples.bank.payments.Row;
import io.murmuration.examples.bank.payments.SimilarAccounts;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Executes each payment of a file once, even if the load is interrupted and resumed within a day. */
@Command(
        name = "load",
        description = {
            "Executes a CSV file of payments. The header names the columns id, from, to and amount (in cents) in any"
                    + " order; without a header they are in this order. A row without from is a deposit, one without"
                    + " to a withdrawal.",
            "Run it again to resume an interrupted load. No row is executed twice if the load resumes within 24 hours"
                    + " and 1,000,000 payments."
        },
        mixinStandardHelpOptions = true)
final class LoadCommand implements Callable<Integer> {
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);
    private static final int IN_FLIGHT_MAX = 1024;
    private static final String RESEND = " Completed rows may have been undone. Use --resend to send every row again;"
            + " the bank executes only those whose ids it does not remember. If a shard was rolled back alone, a"
            + " transfer may be credited twice or not at all, so check the balances.";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Mixin
    private final Connection connection = new Connection();

    @Parameters(paramLabel = "FILE", description = "The payments.")
    private Path file = Path.of("payments.csv");

    @Option(
            names = "--in-flight",
            defaultValue = "64",
            description = "The number of concurrent payments. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 64;

    @Option(
            names = "--outdated",
            description = "Resume a load that began more than 24 hours ago. Payments that were in flight when it was"
                    + " interrupted may be executed twice.")
    private boolean outdated;

    @Option(
            names = "--resend",
            description = "Send every row again, as is necessary after a restore or recovery. The bank executes those"
                    + " whose ids it does not remember.")
    private boolean resend;

    @Option(
            names = "--allow-similar-accounts",
            description = "Go on although some accounts of the file differ only in letter case or in letters that look"
                    + " alike, such as ALICE and alice. Each is an account of its own.")
    private boolean allowSimilar;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (inFlight < 1 || inFlight > IN_FLIGHT_MAX) {
            throw new ParameterException(spec.commandLine(), "--in-flight must be from 1 to " + IN_FLIGHT_MAX + ".");
        }
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new FleetException("The file " + file + " cannot be read.");
        }
        Console console = Console.of(spec.commandLine().getErr());
        PaymentFile payments = PaymentFile.scan(file);
        checkSimilar(payments, console);
        ProgressFiles files = new ProgressFiles(connection.dir(), payments);
        try (BankClient client = new BankClient(connection.urls(), ATTEMPT_TIMEOUT)) {
            Loader loader = new Loader(client, inFlight, connection.timeout());
            BankHistory history = BankHistory.open(connection, loader, payments.accounts(), files);
            prepare(files, history, console);
            Tally tally = load(payments, history, loader, console);
            int exit = report(tally);
            return exit == Exit.UNKNOWN || isUnchanged(history, loader, files, console) ? exit : Exit.UNKNOWN;
        }
    }

    private void checkSimilar(PaymentFile payments, Console console) {
        List<List<String>> similar = SimilarAccounts.among(payments.accounts());
        similar.forEach(ids -> console.say("Similar accounts: " + String.join(", ", ids)));
        if (!similar.isEmpty() && !allowSimilar) {
            throw new FleetException("No account was opened and no payment was sent: " + file + " names accounts that"
                    + " differ only in letter case or in letters that look alike. Write each account in one way, or"
                    + " use --allow-similar-accounts if they are separate accounts.");
        }
    }

    private void prepare(ProgressFiles files, BankHistory history, Console console) throws IOException {
        if (resend) {
            files.restart(history.header());
        } else if (convert(files, history)) {
            console.say("Warning: version 0.2.0 began this load, and did not record every shard. If a shard has been"
                    + " restored or recovered since, run the load again with --resend.");
        } else if (files.isForeign(history.header())) {
            throw new FleetException("No payment was sent: " + file + " was loaded before the bank or one of its"
                    + " shards was restored or recovered, or into another bank." + RESEND);
        }
    }

    private static boolean convert(ProgressFiles files, BankHistory history) throws IOException {
        for (String former : history.formerHeaders()) {
            if (files.convert(former, history.header())) {
                return true;
            }
        }
        return false;
    }

    private Tally load(PaymentFile payments, BankHistory history, Loader loader, Console console)
            throws IOException, InterruptedException {
        try (LoadProgress progress = LoadProgress.openWithHeader(connection.dir(), payments, history.header())) {
            if (progress.isOutdated() && !outdated) {
                throw new FleetException("The load of " + file + " began more than 24 hours ago, and the bank may"
                        + " have forgotten the payments that were in flight when it was interrupted, or after"
                        + " --resend any of them. Use --outdated to resume anyway, which may execute them twice.");
            }
            if (progress.isOutdated()) {
                progress.begin();
            }
            if (progress.decidedBefore() > 0) {
                console.say("Resuming: " + progress.decidedBefore() + " rows were already completed.");
            }
            Tally tally = new Tally(payments, progress, console, loader);
            progress.misreadLines().forEach(tally::misread);
            loader.load(payments, progress::isDecided, tally);
            console.endProgress();
            if (tally.count(Loader.Kind.UNKNOWN) > 0) {
                console.say("Stopped because the outcome of these payments is unknown. Run the load again soon, while"
                        + " the bank still remembers their ids.");
            }
            return tally;
        }
    }

    /** The client retries across a recovery, so only the groups' ids show that there was one. */
    private boolean isUnchanged(BankHistory before, Loader loader, ProgressFiles files, Console console)
            throws InterruptedException {
        try {
            if (BankHistory.open(connection, loader, before.witnesses(), files)
                    .header()
                    .equals(before.header())) {
                return true;
            }
            console.say("The bank or one of its shards was restored or recovered during the load." + RESEND);
        } catch (FleetException unreachable) {
            console.say("Cannot check whether the bank was restored or recovered during the load. "
                    + unreachable.getMessage() + " Then run the load again.");
        }
        return false;
    }

    private int report(Tally tally) {
        PrintWriter out = spec.commandLine().getOut();
        if (connection.json()) {
            ObjectNode json = new ObjectMapper().createObjectNode();
            json.put("before", tally.progress.decidedBefore());
            json.put("accepted", tally.count(Loader.Kind.ACCEPTED)).put("refused", tally.count(Loader.Kind.REFUSED));
            json.put("bad", tally.bad).put("notApplied", tally.count(Loader.Kind.NOT_APPLIED));
            out.println(json.put("unknown", tally.count(Loader.Kind.UNKNOWN)));
        } else {
            out.println("Accepted " + tally.count(Loader.Kind.ACCEPTED) + ", refused "
                    + tally.count(Loader.Kind.REFUSED) + ", bad " + tally.bad + ", not applied "
                    + tally.count(Loader.Kind.NOT_APPLIED) + ", unknown " + tally.count(Loader.Kind.UNKNOWN) + ".");
        }
        if (tally.count(Loader.Kind.UNKNOWN) > 0) {
            return Exit.UNKNOWN;
        }
        return tally.bad > 0 || tally.count(Loader.Kind.NOT_APPLIED) > 0 ? Exit.REJECTED : Exit.DONE;
    }

    /** Counts, reports and records the outcomes of the rows. */
    private static final class Tally implements Loader.Listener {
        private static final int SHOWN_MAX = 20;

        private final PaymentFile payments;
        private final LoadProgress progress;
        private final Console console;
        private final Loader loader;
        private final Map<Loader.Kind, Integer> counts = new EnumMap<>(Loader.Kind.class);
        private long done;
        private int bad;
        private int shown;

        private Tally(PaymentFile payments, LoadProgress progress, Console console, Loader loader) {
            this.payments = payments;
            this.progress = progress;
            this.console = console;
            this.loader = loader;
            done = progress.decidedBefore();
        }

        private int count(Loader.Kind kind) {
            return counts.getOrDefault(kind, 0);
        }

        @Override
        public void decided(Loader.Outcome outcome) {
            counts.merge(outcome.kind(), 1, Integer::sum);
            if (outcome.kind() == Loader.Kind.ACCEPTED || outcome.kind() == Loader.Kind.REFUSED) {
                progress.decided(outcome.row().line());
            } else {
                show("line " + outcome.row().line() + ": " + outcome.detail());
            }
            if (outcome.kind() == Loader.Kind.UNKNOWN) {
                // Stop, so that the next run retries it before later payments make the bank forget its id.
                loader.stop();
            }
            done++;
            console.progress(
                    done,
                    payments.rows(),
                    done + " of " + payments.rows() + ", " + count(Loader.Kind.REFUSED) + " refused");
        }

        @Override
        public void bad(Row.Bad line) {
            bad++;
            show("line " + line.line() + ": " + line.why());
        }

        private void misread(int line) {
            counts.merge(Loader.Kind.NOT_APPLIED, 1, Integer::sum);
            show("line " + line + ": version 0.1.0 sent this line as " + Row.HEADER + ", which is not what the"
                    + " file says, so it is not sent again; check the balances, and send corrections under new ids");
        }

        private void show(String what) {
            shown++;
            if (shown <= SHOWN_MAX) {
                console.say(what);
            } else if (shown == SHOWN_MAX + 1) {
                console.say("(more such lines are only counted)");
            }
        }
    }
}
