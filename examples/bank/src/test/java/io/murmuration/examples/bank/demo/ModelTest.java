package io.murmuration.examples.bank.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.examples.bank.payments.Row;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shows that the sharded demo's checks fail for a bank that mishandles a payment. */
class ModelTest {
    private final Model model = new Model(List.of("a", "b"));

    @BeforeEach
    void pay() {
        model.send(new Row(1, "deposit", null, "a", 100));
        model.send(new Row(2, "withdrawal", "a", null, 10));
        model.send(new Row(3, "transfer", "a", "b", 30));
        model.send(new Row(4, "returned", "a", "nobody", 20));
        model.send(new Row(5, "excessive", "a", "b", 1000));
    }

    @Test
    void acceptsACorrectBankWhileTransfersAreInFlightAndAfterwards() {
        assertThat(check(states("pending", "pending"), 40, 0, 50)).isEmpty();

        model.deliver();

        assertThat(check(states("completed", "refunded"), 60, 30, 0)).isEmpty();
    }

    @Test
    void findsMoneyThatIsMissingInFlight() {
        assertThat(check(states("pending", "pending"), 40, 0, 30))
                .containsExactly(
                        "30 cents are in flight, and 50 should be.",
                        "The accounts hold 40 cents and 30 are in flight, but deposits less withdrawals are 90.");
    }

    @Test
    void findsATransferThatWasLostAsAWholeAlthoughMoneyIsConserved() {
        model.deliver();

        assertThat(check(states("lost", "refunded"), 90, 0, 0))
                .containsExactly(
                        "Payment transfer is lost, and should be completed.",
                        "The balance of a is 90, and should be 60.",
                        "The balance of b is 0, and should be 30.");
    }

    @Test
    void findsALostCredit() {
        model.deliver();

        assertThat(check(states("completed", "refunded"), 60, 0, 30))
                .containsExactly(
                        "The balance of b is 0, and should be 30.", "30 cents are in flight, and 0 should be.");
    }

    @Test
    void findsADoubledTransferAndADoubledCredit() {
        model.deliver();

        assertThat(check(states("completed", "refunded"), 30, 60, 0)).hasSize(2);
        assertThat(check(states("completed", "refunded"), 60, 60, -30))
                .containsExactly(
                        "The balance of b is 60, and should be 30.", "-30 cents are in flight, and 0 should be.");
    }

    @Test
    void findsAMissingRefund() {
        model.deliver();

        assertThat(check(states("completed", "pending"), 40, 30, 20))
                .contains("Payment returned is pending, and should be refunded.");
        assertThat(check(states("completed", "refunded"), 40, 30, 0))
                .contains("The balance of a is 40, and should be 60.")
                .anyMatch(problem -> problem.contains("deposits less withdrawals are 90"));
    }

    @Test
    void findsAnUnansweredPaymentAnUnexpectedAccountAndAWrongTotal() {
        model.deliver();

        assertThat(model.checkPayments(Map.of())).contains("Payment deposit is missing, and should be completed.");
        assertThat(model.checkAccounts(Map.of("a", 60L, "b", 30L, "nobody", 0L)))
                .hasSize(1);
        assertThat(model.checkMoney(Map.of("a", 60L, "b", 30L), BigInteger.ONE, BigInteger.ZERO))
                .containsExactly("The bank's total is 1, but its accounts hold 90.");
    }

    private static Map<String, String> states(String transfer, String returned) {
        return Map.of(
                "deposit",
                "completed",
                "withdrawal",
                "completed",
                "transfer",
                transfer,
                "returned",
                returned,
                "excessive",
                "refused");
    }

    private List<String> check(Map<String, String> states, long a, long b, long inFlight) {
        Map<String, Long> accounts = Map.of("a", a, "b", b);
        List<String> problems = new ArrayList<>(model.checkPayments(states));
        problems.addAll(model.checkAccounts(accounts));
        problems.addAll(model.checkMoney(accounts, BigInteger.valueOf(a + b), BigInteger.valueOf(inFlight)));
        return problems;
    }
}
