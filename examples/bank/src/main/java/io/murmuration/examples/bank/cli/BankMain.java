package io.murmuration.examples.bank.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.bootstrap.NodeStartException;
import io.murmuration.examples.bank.client.BankClient;
import io.murmuration.examples.bank.client.Call;
import io.murmuration.examples.bank.client.Reply;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.ledger.Names;
import io.murmuration.examples.bank.payments.PaymentFileException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The bank's command line. The subcommands that send a single request are methods of this class. */
@Command(
        name = "bank",
        description = "A bank that is replicated on five nodes.",
        mixinStandardHelpOptions = true,
        resourceBundle = "murmuration.build",
        version = "Murmuration bank ${bundle:build.version}",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            DemoCommand.class,
            UpCommand.class,
            NodeCommand.class,
            LoadCommand.class,
            StatusCommand.class,
            ExplainCommand.class,
            FaultCommands.Kill.class,
            FaultCommands.Pause.class,
            FaultCommands.Resume.class,
            FaultCommands.Cut.class,
            FaultCommands.Heal.class,
            FaultCommands.Restart.class,
            GenerateCommand.class
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:rejected, not applied, or a check failed",
            "2:usage",
            "3:the outcome is unknown: retry with the same key"
        })
public final class BankMain implements Runnable {
    /**
     * Runs a command and exits the process.
     *
     * @param arguments the command and its options
     */
    public static void main(String[] arguments) {
        System.exit(execute(arguments));
    }

    static int execute(String... arguments) {
        return line().execute(arguments);
    }

    static CommandLine line() {
        return new CommandLine(new BankMain()).setExecutionExceptionHandler((failure, line, parsed) -> {
            if (!(failure instanceof FleetException
                    || failure instanceof PaymentFileException
                    || failure instanceof IllegalArgumentException
                    || failure instanceof NodeStartException)) {
                failure.printStackTrace(line.getErr());
            }
            line.getErr().println("bank: " + failure.getMessage());
            return Exit.REJECTED;
        });
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Specify a command, for example \"bank demo\".");
    }

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Command(name = "open", description = "Opens an account.", mixinStandardHelpOptions = true)
    int open(@Parameters(paramLabel = "ACCOUNT") String account, @Mixin Connection connection)
            throws InterruptedException {
        return ask(connection, Call.open(account(account)));
    }

    @Command(name = "deposit", description = "Deposits money into an account.", mixinStandardHelpOptions = true)
    int deposit(
            @Parameters(paramLabel = "ACCOUNT") String account,
            @Parameters(paramLabel = "CENTS") long cents,
            @Option(names = "--key", description = "The idempotency key, for safe retries.") @Nullable String key,
            @Mixin Connection connection)
            throws InterruptedException {
        return ask(connection, Call.payment(null, account(account), amount(cents), key(key)));
    }

    @Command(name = "withdraw", description = "Withdraws money from an account.", mixinStandardHelpOptions = true)
    int withdraw(
            @Parameters(paramLabel = "ACCOUNT") String account,
            @Parameters(paramLabel = "CENTS") long cents,
            @Option(names = "--key", description = "The idempotency key, for safe retries.") @Nullable String key,
            @Mixin Connection connection)
            throws InterruptedException {
        return ask(connection, Call.payment(account(account), null, amount(cents), key(key)));
    }

    @Command(
            name = "transfer",
            description = "Moves money from one account to another.",
            mixinStandardHelpOptions = true)
    int transfer(
            @Parameters(paramLabel = "FROM") String from,
            @Parameters(paramLabel = "TO") String to,
            @Parameters(paramLabel = "CENTS") long cents,
            @Option(names = "--key", description = "The idempotency key, for safe retries.") @Nullable String key,
            @Mixin Connection connection)
            throws InterruptedException {
        if (account(from).equals(account(to))) {
            throw usage("The source and destination accounts must differ.");
        }
        return ask(connection, Call.payment(account(from), account(to), amount(cents), key(key)));
    }

    @Command(name = "balance", description = "Shows the balance of an account.", mixinStandardHelpOptions = true)
    int balance(
            @Parameters(paramLabel = "ACCOUNT") String account,
            @Option(names = "--local", description = "Read one node's state, which may be stale.") boolean local,
            @Mixin Connection connection)
            throws InterruptedException {
        return ask(connection, Call.get("/accounts/" + account(account) + (local ? "?consistency=local" : "")));
    }

    @Command(
            name = "total",
            description = "Shows the number of accounts and the sum of their balances.",
            mixinStandardHelpOptions = true)
    int total(@Mixin Connection connection) throws InterruptedException {
        return ask(connection, Call.get("/total"));
    }

    private int ask(Connection connection, Call call) throws InterruptedException {
        Reply reply;
        try (BankClient client = connection.client()) {
            reply = client.sendAndSettle(call, connection.timeout());
        }
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        if (reply instanceof Reply.Answered answered && !answered.state().isEmpty()) {
            return reportTransfer(answered, call, connection.json());
        }
        if (reply instanceof Reply.Answered answered) {
            if (connection.json()) {
                out.println(answered.body());
            } else if (answered.carriedOut()) {
                out.println(describe(answered));
            } else {
                err.println("Refused: " + answered.code() + ". "
                        + answered.body().path("detail").asText(""));
            }
            return answered.carriedOut() ? Exit.DONE : Exit.REJECTED;
        }
        if (reply instanceof Reply.NotApplied notApplied) {
            err.println("Not applied: " + notApplied.why() + ". The request had no effect and is safe to retry.");
            return Exit.REJECTED;
        }
        err.println("Outcome unknown: " + ((Reply.Unknown) reply).why() + ".");
        if (call.key() != null) {
            err.println("Retry with --key " + call.key() + "; the payment is executed at most once.");
        }
        return Exit.UNKNOWN;
    }

    /** Reports a transfer of a sharded bank. */
    private int reportTransfer(Reply.Answered transfer, Call call, boolean json) {
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        String payee = transfer.body().at("/to/account").asText();
        if (json) {
            out.println(transfer.body());
        }
        if (transfer.state().equals("pending")) {
            err.println("Pending: the payer was debited, and the shard of " + payee + " has not answered yet. Repeat"
                    + " the command with --key " + call.key() + " to see whether it was completed or refunded.");
            return Exit.UNKNOWN;
        }
        if (!transfer.carriedOut()) {
            err.println("Refunded: " + transfer.code() + ". " + payee + " could not be credited.");
            return Exit.REJECTED;
        }
        if (!json) {
            out.println(describe(transfer.body().path("from")) + ", " + payee + " was credited");
        }
        return Exit.DONE;
    }

    private static String describe(Reply.Answered answered) {
        JsonNode body = answered.body();
        String index = body.has("index") ? " (index " + body.path("index").asText() + ")" : "";
        if (body.has("inFlight")) {
            return ("%s accounts, %s cents, and %s cents in flight (pending transfers: %s; not one"
                            + " snapshot of the %s shards)")
                    .formatted(
                            body.get("accounts"),
                            body.get("total"),
                            body.get("inFlight"),
                            body.get("pending"),
                            body.get("shards"));
        }
        if (body.has("total")) {
            return body.path("accounts").asText() + " accounts, "
                    + body.path("total").asText() + " cents" + index;
        }
        if (body.has("from")) {
            return describe(body.path("from")) + ", " + describe(body.path("to")) + index;
        }
        String opened = answered.status() == 201 ? ", opened" : "";
        return describe(body) + opened + index;
    }

    private static String describe(JsonNode account) {
        return account.path("account").asText() + ": " + account.path("balance").asText() + " cents";
    }

    private String account(String id) {
        if (!Names.ACCOUNT.isValid(id)) {
            throw usage("\"" + id + "\" is not a valid account id; use " + Names.ACCOUNT.rule() + ".");
        }
        return Names.stored(id);
    }

    private long amount(long cents) {
        if (cents <= 0) {
            throw usage("The amount must be a positive whole number of cents.");
        }
        return cents;
    }

    private @Nullable String key(@Nullable String key) {
        if (key != null && !Names.PAYMENT.isValid(key)) {
            throw usage("The key must have " + Names.PAYMENT.rule() + ".");
        }
        return key;
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
