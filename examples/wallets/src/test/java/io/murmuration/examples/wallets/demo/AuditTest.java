package io.murmuration.examples.wallets.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.examples.wallets.Wallet;
import io.murmuration.machine.Page;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AuditTest {
    private static final int PAGE = 7;

    private final Model model = new Model(100);
    private final TreeMap<String, Wallet> table = new TreeMap<>();

    @BeforeEach
    void fill() {
        for (int number = 0; number < model.size(); number++) {
            table.put(Model.key(number), wallet(number, Model.DEPOSIT, 0));
        }
        model.close(50);
        table.remove(Model.key(50));
    }

    @Test
    void countsEachOpenWalletOnce() {
        assertThat(audit()).isEqualTo(99);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 24, 25, 51, 99})
    void findsAMissingWallet(int number) {
        table.remove(Model.key(number));

        assertThatThrownBy(this::audit).hasMessageContaining(Model.key(number) + " is missing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "w00000024x", "w00000050", "w00000100", "z"})
    void findsAnExtraWallet(String key) {
        table.put(key, wallet(50, Model.DEPOSIT, 0));

        assertThatThrownBy(this::audit).hasMessageContaining("no wallet " + key);
    }

    @Test
    void findsAWrongBalanceAHoldAndAnotherOwner() {
        for (Wallet wrong :
                new Wallet[] {wallet(9, Model.DEPOSIT + 1, 0), wallet(9, Model.DEPOSIT, 1), wallet(8, Model.DEPOSIT, 0)
                }) {
            table.put(Model.key(9), wrong);

            assertThatThrownBy(this::audit).hasMessageContaining(Model.key(9) + " differs");
        }
    }

    private static Wallet wallet(int number, long balance, long held) {
        return new Wallet(Model.owner(number), Model.address(number), balance, held);
    }

    private long audit() {
        Audit audit = new Audit(model, this::page);
        audit.start().join();
        return audit.matched();
    }

    private Page<Wallet> page(String from) {
        Optional<String> next = table.tailMap(from).keySet().stream().skip(PAGE).findFirst();
        return new Page<>(
                table.tailMap(from).entrySet().stream()
                        .limit(PAGE)
                        .map(each -> new Page.Entry<>(each.getKey(), each.getValue()))
                        .toList(),
                next);
    }
}
