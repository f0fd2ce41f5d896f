package io.murmuration.examples.wallets;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.examples.wallets.Wallet.Balance;
import io.murmuration.examples.wallets.Wallet.Capture;
import io.murmuration.examples.wallets.Wallet.Close;
import io.murmuration.examples.wallets.Wallet.Expire;
import io.murmuration.examples.wallets.Wallet.Hold;
import io.murmuration.examples.wallets.Wallet.Insufficient;
import io.murmuration.examples.wallets.Wallet.Open;
import io.murmuration.examples.wallets.Wallet.Pay;
import io.murmuration.examples.wallets.Wallet.TopUp;
import io.murmuration.examples.wallets.Wallet.Wallets;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Page;
import io.murmuration.testkit.StateMachineTestKit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class WalletTest {
    private static final Duration TTL = Duration.ofMinutes(1);

    private final StateMachineTestKit<Entities<Wallet>> open = StateMachineTestKit.of(Wallet.machine())
            .given(new Open("ann", "Ann", "1 High Street", 100), new Open("bob", "Bob", "2 Low Road", 50));

    @Test
    void aPaymentDebitsOneWalletAndSendsATopUpToTheOther() {
        // sample test begins
        open.when(new Pay("ann", "bob", 30))
                .thenReply(70L)
                .thenEmitted(new TopUp("bob", 30))
                .thenState(wallets -> wallets.find("ann").orElseThrow().balance() == 70);
        // sample test ends
    }

    @Test
    void moneyForAWalletThatIsNotOpenWaitsForItsOwner() {
        open.given(new TopUp("cy", 5))
                .when(new Pay("cy", "ann", 1))
                .thenRejected("This wallet is not open. Open it first.")
                .and()
                .given(new Open("cy", "Cy", "3 Mid Lane", 1))
                .whenAsked(new Balance("cy"))
                .thenAnswer(6L);
    }

    @Test
    void heldMoneyCannotBeSpentUntilTheHoldOfThatWalletExpires() {
        open.given(new Hold("ann", 80, TTL), new Hold("bob", 50, TTL.multipliedBy(2)))
                .when(new Pay("ann", "bob", 30))
                .thenRejectedWith(new Insufficient(20))
                .and()
                .whenTimePasses(TTL)
                .thenFired(new Expire("ann"))
                .and()
                .whenAsked(new Balance("ann"))
                .thenAnswer(100L);
    }

    @Test
    void aCapturedHoldIsSpentOnceAndNeverExpires() {
        StateMachineTestKit<Entities<Wallet>> captured = open.given(new Hold("ann", 80, TTL))
                .when(new Capture("ann"))
                .thenReply(80L)
                .and();

        assertThat(captured.timers()).isEmpty();
        captured.when(new Capture("ann")).thenRejected("This wallet has no hold. It may have expired.");
        captured.whenAsked(new Balance("ann")).thenAnswer(20L);
    }

    @Test
    void closingPaysOutEverythingAndDeletesTheWalletWithItsTimer() {
        StateMachineTestKit<Entities<Wallet>> closed = open.given(new Hold("ann", 80, TTL))
                .when(new Close("ann"))
                .thenReply(100L)
                .thenState(wallets -> wallets.find("ann").isEmpty() && wallets.size() == 1)
                .and();

        assertThat(closed.timers()).isEmpty();
    }

    @Test
    void badInputChangesNothing() {
        List<Command<?>> commands = List.of(
                new Open("ann", "Another", "Elsewhere", 0),
                new Open("no spaces", "Cy", "3 Mid Lane", 0),
                new Open("cy", "", "3 Mid Lane", 0),
                new Open("cy", "Cy", "3 Mid Lane", -1),
                new TopUp("ann", Long.MAX_VALUE),
                new TopUp("no spaces", 1),
                new Pay("ann", "bob", -1),
                new Pay("ann", "", 1),
                new Hold("ann", 1, Duration.ZERO),
                new Hold("ann", 101, TTL),
                new Close("cy"));

        for (Command<?> command : commands) {
            StateMachineTestKit<Entities<Wallet>> after = open.when(command).and();
            assertThat(page(after, "", Optional.empty())).as("%s", command).isEqualTo(page(open, "", Optional.empty()));
            assertThat(after.effects()).isEmpty();
            assertThat(after.timers()).isEmpty();
        }
    }

    @Test
    void pagesThroughTheWalletsWithAPrefix() {
        assertThat(page(open, "a", Optional.empty()).entries())
                .extracting(Page.Entry::key)
                .containsExactly("ann");
        assertThat(page(open, "", Optional.of("b")).entries())
                .extracting(Page.Entry::key)
                .containsExactly("bob");
    }

    private static Page<Wallet> page(StateMachineTestKit<Entities<Wallet>> kit, String prefix, Optional<String> next) {
        return kit.whenAsked(new Wallets(prefix, next)).answer();
    }
}
