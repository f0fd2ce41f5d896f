package io.murmuration.examples.ledger;

import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.ledger.Account.Accounts;
import io.murmuration.examples.ledger.Account.Hold;
import io.murmuration.examples.ledger.Account.Release;
import io.murmuration.examples.ledger.Account.ShowAccount;
import io.murmuration.examples.ledger.Account.Statement;
import io.murmuration.examples.ledger.Tenant.Booked;
import io.murmuration.examples.ledger.Tenant.Capture;
import io.murmuration.examples.ledger.Tenant.Open;
import io.murmuration.examples.ledger.Tenant.Pay;
import io.murmuration.examples.ledger.Tenant.Resend;
import io.murmuration.examples.ledger.Tenant.ShowPayment;
import io.murmuration.examples.ledger.Tenant.Status;
import io.murmuration.examples.ledger.Tenant.Transfer;
import io.murmuration.examples.ledger.Tenant.TrialBalance;
import io.murmuration.examples.ledger.auth.Tokens;
import io.murmuration.http.HttpApi;

/** The HTTP API. It leaves out the commands that only folds may send, such as a single leg. */
public final class LedgerApi {
    public static final String FEED = "/v1/events";

    private static final String TENANT = "/v1/tenants/{tenant}";
    private static final String ACCOUNT = TENANT + "/accounts/{account}";

    private LedgerApi() {}

    public static HttpApi of(MurmurationNode node, GroupClient ledger, Tokens tokens) {
        return operations(node, ledger)
                .bearerTokens(tokens::callerOf)
                .recordingCallers()
                .scoping((caller, tenant) -> caller.startsWith(tenant + "/"));
    }

    /** {@return the API without its access rules} */
    public static HttpApi operations(MurmurationNode node, GroupClient ledger) {
        return HttpApi.of(node.system(), ledger)
                .command(Open.class)
                .command(Transfer.class)
                .command(Hold.class)
                .command(Release.class)
                .command(Capture.class)
                .commandThenAwait(
                        Pay.class,
                        ShowPayment.class,
                        (pay, id) -> new ShowPayment(pay.tenant(), id),
                        payment -> payment.isPresent() && payment.get().hasEnded(),
                        payment -> payment.filter(it -> it.status() == Status.REFUNDED)
                                .map(it -> "The payment " + it.id()
                                        + " was refunded, because the payee cannot receive it."))
                .command(Resend.class)
                .query(Accounts.class)
                .query(ShowAccount.class)
                .query(Statement.class)
                .query(ShowPayment.class)
                .query(TrialBalance.class)
                .feed("events", Booked.class)
                .at(Open.class, "POST " + TENANT + "/accounts")
                .at(Accounts.class, "GET " + TENANT + "/accounts")
                .at(Transfer.class, "POST " + TENANT + "/transfers")
                .at(TrialBalance.class, "GET " + TENANT + "/trial-balance")
                .at(ShowAccount.class, "GET " + ACCOUNT)
                .at(Statement.class, "GET " + ACCOUNT + "/statement")
                .at(Hold.class, "POST " + ACCOUNT + "/holds")
                .at(Release.class, "DELETE " + ACCOUNT + "/holds/{hold}")
                .at(Capture.class, "POST " + ACCOUNT + "/holds/{hold}/capture")
                .at(Pay.class, "POST " + ACCOUNT + "/payments")
                .at(ShowPayment.class, "GET " + TENANT + "/payments/{payment}")
                .at(Resend.class, "POST " + TENANT + "/payments/{payment}/resend")
                .at(Booked.class, "GET " + FEED);
    }
}
