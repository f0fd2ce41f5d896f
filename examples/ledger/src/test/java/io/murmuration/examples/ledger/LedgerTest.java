package io.murmuration.examples.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.murmuration.examples.ledger.Account.Accounts;
import io.murmuration.examples.ledger.Account.Hold;
import io.murmuration.examples.ledger.Account.Line;
import io.murmuration.examples.ledger.Account.ShowAccount;
import io.murmuration.examples.ledger.Account.Statement;
import io.murmuration.examples.ledger.Tenant.Booked;
import io.murmuration.examples.ledger.Tenant.Capture;
import io.murmuration.examples.ledger.Tenant.Leg;
import io.murmuration.examples.ledger.Tenant.Open;
import io.murmuration.examples.ledger.Tenant.Pay;
import io.murmuration.examples.ledger.Tenant.Receive;
import io.murmuration.examples.ledger.Tenant.Resend;
import io.murmuration.examples.ledger.Tenant.ShowPayment;
import io.murmuration.examples.ledger.Tenant.Status;
import io.murmuration.examples.ledger.Tenant.Transfer;
import io.murmuration.examples.ledger.Tenant.TrialBalance;
import io.murmuration.machine.Answer;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Rows;
import io.murmuration.testkit.ShardedTestKit;
import io.murmuration.testkit.StateMachineTestKit;
import io.murmuration.testkit.sim.SimulatedCluster;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class LedgerTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final ShardedTestKit<Entities<Tenant>> FUNDED = StateMachineTestKit.of(Ledger.service())
            .given(new Open("acme", "bank", 1_000), new Open("acme", "ann", 0), new Open("acme", "bob", 0))
            .given(new Open("globex", "cy", 0), transfer(new Leg("bank", -100), new Leg("ann", 100)))
            .asCaller("acme/kim");

    private final AtomicReference<String> id = new AtomicReference<>();

    private static Transfer transfer(Leg... legs) {
        return new Transfer("acme", List.of(legs), "Rent");
    }

    private ShardedTestKit<Entities<Tenant>> after(Command<String> command) {
        return FUNDED.when(command, then -> id.set(then.reply()));
    }

    /** The balances other than zero. */
    private static String books(ShardedTestKit<?> kit, String tenant) {
        assertThat(kit.answer(new TrialBalance(tenant)).sum()).isZero();
        return kit.answer(new Accounts(tenant, Optional.empty())).entries().stream()
                .filter(each -> each.entity().balance() != 0)
                .map(each -> each.key().split("/", 2)[1] + "=" + each.entity().balance())
                .collect(Collectors.joining(" "));
    }

    private static List<Line> statement(ShardedTestKit<?> kit, String account) {
        return kit.answer(new Statement("acme", account, Optional.empty())).values();
    }

    private static long held(ShardedTestKit<?> kit) {
        return kit.answer(new ShowAccount("acme", "ann")).held();
    }

    private Status status(ShardedTestKit<?> kit) {
        return kit.answer(new ShowPayment("acme", id.get())).orElseThrow().status();
    }

    @Test
    void aTransferBooksAllLegsUnderItsCaller() {
        Transfer rent = transfer(new Leg("ann", -31), new Leg("bob", 30), new Leg("bank", 1));
        var kit = FUNDED.when(
                rent,
                then -> then.thenPublished(new Booked(then.reply(), 5, rent.legs(), "Rent", Optional.of("acme/kim"))));
        assertThat(books(kit, "acme")).isEqualTo("ann=69 bank=-99 bob=30");
        assertThat(statement(kit, "ann"))
                .extracting(Line::caller)
                .containsExactly(Optional.of("acme/kim"), Optional.empty());
    }

    @Test
    void aRejectedLegUndoesTheOthers() {
        var kit = FUNDED.when(
                        transfer(new Leg("bob", 101), new Leg("ann", -101)),
                        then -> then.thenRejected("The account ann lacks funds.")
                                .thenPublished())
                .when(
                        transfer(new Leg("ann", -2), new Leg("cy", 1), new Leg("bob", 1)),
                        then -> then.thenRejected("The account cy is unknown."))
                .when(new Open("acme", "ann", 5), then -> then.thenRejected("The account ann exists already."));
        assertThat(books(kit, "acme")).isEqualTo("ann=100 bank=-100");
        assertThat(statement(kit, "bob")).isEmpty();
    }

    @Test
    void aHoldReservesFundsUntilItExpires() {
        Transfer spend = transfer(new Leg("ann", -41), new Leg("bob", 41));
        after(new Hold("acme", "ann", 60, HOUR))
                .when(spend, then -> then.thenRejected("The account ann lacks funds."))
                .when(new Hold("acme", "ann", 41, HOUR), then -> then.thenRejected("The account ann lacks funds."))
                .passing(HOUR)
                .when(
                        new Capture("acme", "ann", id.get(), "bob"),
                        then -> then.thenRejected("This account has no such hold. It may have expired.")
                                .thenPublished())
                .when(spend, then -> then.thenSucceeded());
    }

    @Test
    void aRejectedCaptureKeepsTheHoldAndItsTimer() {
        var kit = after(new Hold("acme", "ann", 100, HOUR))
                .when(
                        new Capture("acme", "ann", id.get(), "cy"),
                        then -> then.thenRejected("The account cy is unknown."));
        assertThat(held(kit)).isEqualTo(100);
        assertThat(held(kit.passing(HOUR))).isZero();

        var captured = kit.when(
                new Capture("acme", "ann", id.get(), "bob"),
                then -> assertThat(then.and().timers()).isEmpty());
        assertThat(books(captured, "acme")).isEqualTo("bank=-100 bob=100");
        assertThat(held(captured)).isZero();
    }

    @Test
    void aPaymentKeepsBothBooksBalanced() {
        var sent = after(new Pay("acme", "ann", "globex", "cy", 30));
        assertThat(status(sent)).isEqualTo(Status.PENDING);
        assertThat(books(sent, "acme")).isEqualTo("_transit=30 ann=70 bank=-100");

        var settled = sent.deliverAll();
        assertThat(status(settled)).isEqualTo(Status.SETTLED);
        assertThat(books(settled, "acme")).isEqualTo("_clearing=30 ann=70 bank=-100");
        assertThat(books(settled, "globex")).isEqualTo("_clearing=-30 cy=30");
    }

    @Test
    void aPaymentToAnUnknownAccountOrTenantIsRefunded() {
        for (String tenant : List.of("globex", "nobody")) {
            var kit = after(new Pay("acme", "ann", tenant, "dee", 30)).deliverAll();
            assertThat(status(kit)).isEqualTo(Status.REFUNDED);
            assertThat(books(kit, "acme")).isEqualTo("ann=100 bank=-100");
            assertThat(books(kit, tenant)).isEmpty();
        }
    }

    /** The kit cannot discard a request, so this calls the fold, with rows that fail on any booking. */
    @Test
    void aPaymentWithAnUnknownOutcomeStaysInTransitAndCanBeResent() {
        var pending = new Tenant.Payment("id", "ann", "globex", "cy", 30, Status.PENDING);
        var stored = new AtomicReference<Object>(pending);
        InvocationHandler oneRow = (proxy, method, arguments) -> switch (method.getName()) {
            case "find" -> Optional.of(stored.get());
            case "put" -> stored.getAndSet(arguments[2]);
            default -> throw new AssertionError(method);
        };
        Rows rows = (Rows) Proxy.newProxyInstance(Rows.class.getClassLoader(), new Class<?>[] {Rows.class}, oneRow);
        var sent = new Receive("globex", "cy", 30, "id", "acme");
        var result = new Tenant(1).answered(rows, sent, new Answer<>(Answer.Outcome.UNKNOWN, null, null), null);
        assertThat(result.actions()).isEmpty();
        assertThat(stored).hasValue(pending.with(Status.UNKNOWN));
        assertThat(new Tenant(1).resend(rows, new Resend("acme", "id"), null).actions())
                .hasSize(1);
    }

    @Test
    void aResentPaymentIsBookedOnce() {
        var twice = after(new Pay("acme", "ann", "globex", "cy", 30)).given(new Resend("acme", id.get()));
        var sent = new Receive("globex", "cy", 30, id.get(), "acme");
        assertThat(twice.pending()).containsExactly(sent, sent);

        // The other payment leaves enough in transit for a second settlement.
        var kit = twice.given(new Pay("acme", "ann", "globex", "dee", 30))
                .deliverAll()
                .given(new Resend("acme", id.get()));
        assertThat(kit.pending()).isEmpty();
        assertThat(books(kit, "acme")).isEqualTo("_clearing=30 ann=70 bank=-100");
        assertThat(books(kit, "globex")).isEqualTo("_clearing=-30 cy=30");
        kit.when(new Resend("globex", id.get()), then -> then.thenRejected("This tenant has no such payment."));
    }

    @Test
    void aLateCopyOfARefundedPaymentIsDeclinedAgain() {
        var kit = after(new Pay("acme", "ann", "globex", "dee", 30))
                .given(new Resend("acme", id.get()))
                .whenDelivered(new Receive("globex", "dee", 30, id.get(), "acme"), then -> then.thenReply(false))
                .given(new Open("globex", "dee", 0))
                .deliverAll();
        assertThat(books(kit, "acme")).isEqualTo("ann=100 bank=-100");
        assertThat(books(kit, "globex")).isEmpty();
    }

    @Test
    void aPaymentWithoutFundsIsNotSent() {
        var kit = FUNDED.when(
                new Pay("acme", "ann", "globex", "cy", 101), then -> then.thenRejected("The account ann lacks funds."));
        assertThat(kit.pending()).isEmpty();
    }

    @Test
    void aCallerCannotCreateMoneyOrNameAReservedAccount() {
        List<Supplier<Command<?>>> invalid = List.of(
                () -> transfer(new Leg("ann", -1), new Leg("bob", 2)),
                () -> transfer(new Leg("ann", Long.MAX_VALUE), new Leg("bob", Long.MAX_VALUE), new Leg("bank", 2)),
                () -> transfer(new Leg("ann", Long.MIN_VALUE), new Leg("bob", Long.MIN_VALUE)),
                () -> transfer(new Leg(Tenant.CLEARING, -1), new Leg("bob", 1)),
                () -> new Transfer("acme", Collections.nCopies(21, new Leg("ann", 0)), ""),
                () -> new Open("acme", "dee", Long.MAX_VALUE),
                () -> new Open("acme", "dee", -1),
                () -> new Open("acme/ann", "dee", 0),
                () -> new Hold("acme", "ann", -1, HOUR),
                () -> new Hold("acme", "ann", 1, Duration.ZERO),
                () -> new Hold("acme", Tenant.TRANSIT, 1, HOUR),
                () -> new Capture("acme", "ann", "hold", Tenant.CLEARING),
                () -> new Pay("acme", "ann", "globex", "cy", -1),
                () -> new Pay("acme", Tenant.CLEARING, "globex", "cy", 1),
                () -> new Pay("acme", "ann", "globex", Tenant.TRANSIT, 1));
        assertThat(invalid)
                .allSatisfy(command -> assertThatIllegalArgumentException().isThrownBy(command::get));
    }

    @Test
    @Tag("slow")
    @Timeout(600)
    void theBooksBalanceUnderFaults() {
        var sharded = SimulatedCluster.of(Ledger.service())
                .atEnd("no money is lost between tenants", shards -> reserved(shards) == 0);
        for (var cluster : List.of(SimulatedCluster.of(Ledger.machine()), sharded)) {
            AtomicBoolean cleared = new AtomicBoolean();
            cluster.always("each tenant's balances add up to zero", ledger -> {
                        cleared.compareAndSet(false, sum(ledger, "t0/" + Tenant.CLEARING) != 0);
                        return sum(ledger, "t0/") == 0 && sum(ledger, "t1/") == 0;
                    })
                    .runSeeds(1, 3, seed -> (random, caller) -> {
                        String tenant = "t" + random.nextInt(2);
                        String from = "a" + random.nextInt(3);
                        String to = "a" + random.nextInt(4);
                        return switch (random.nextInt(4)) {
                            case 0 -> new Open(tenant, from, 20);
                            case 1 -> new Hold(tenant, from, 3, Duration.ofSeconds(1));
                            case 2 -> new Pay(tenant, from, "t" + random.nextInt(2), to, 5);
                            default -> new Transfer(tenant, List.of(new Leg(to, 7), new Leg(from, -7)), "");
                        };
                    });
            assertThat(cleared).isTrue();
        }
    }

    private static long reserved(List<Entities<Tenant>> shards) {
        return shards.stream()
                .mapToLong(shard -> sum(shard, "t0/_") + sum(shard, "t1/_"))
                .sum();
    }

    private static long sum(Entities<Tenant> ledger, String prefix) {
        return ledger.kind("accounts", Account.class).page(KeyRange.withPrefix(prefix)).entries().stream()
                .mapToLong(each -> each.entity().balance())
                .sum();
    }
}
