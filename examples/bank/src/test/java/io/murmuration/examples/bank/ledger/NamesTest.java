package io.murmuration.examples.bank.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.text.Normalizer;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NamesTest {
    /** These forms are in logs, so they must never change. Another implementation computed them. */
    @ParameterizedTest
    @CsvSource({
        "Alice_1-x, Alice_1-x",
        "José, xu--Jos-dma825e",
        "JOSÉ, xu--JOS-pia1wfs",
        "Zoë-Müller_2, xu--Zo-Mller_2-y7a0smkgp",
        "Александра_Константинова, xu--_-erb5a0facapni3brl5aebbnf4arjxcspbx",
        "Ελένη, xu--twa2c4aolctwu",
        "李明, xu--2hvs1a6y7w",
        "𠮷田, xu--rnyn687flixh",
        "김민준, xu--4k0bm4xv7jj8wt",
        "محمد, xu--sgbe8db0iix",
        "प्रिया, xu--n2bkc1dd6ff77u",
        "Nguyễn, xu--Nguyn-s71bvgvu",
    })
    void storesEveryWayToWriteAnIdAsOneIdThatEveryReleaseAccepts(String written, String stored) {
        for (String form : new String[] {written, Normalizer.normalize(written, Normalizer.Form.NFD), stored}) {
            assertThat(Names.ACCOUNT.isValid(form)).isTrue();
            assertThat(Names.stored(form)).isEqualTo(stored).matches("[A-Za-z0-9_-]{1,64}");
            assertThat(Names.ACCOUNT.shown(form)).isEqualTo(written);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "é b", "é/", "€", "\u0301a", "a\u200Bé", "a\u3164", "a\uFE0F", "a\uFFFD", "a\uD800"})
    void refusesSymbolsAndInvisibleCharacters(String text) {
        assertThat(Names.ACCOUNT.isValid(text)).isFalse();
    }

    @Test
    void boundsTheStoredForm() {
        assertThat(Names.ACCOUNT.isValid("a".repeat(51) + "é")).isTrue();
        assertThat(Names.ACCOUNT.isValid("a".repeat(60) + "é")).isFalse();
        assertThat(Names.PAYMENT.isValid("Miete März/" + "1".repeat(100))).isTrue();
        assertThat(Names.PAYMENT.isValid("é".repeat(100_000))).isFalse();
        assertThat(Names.PAYMENT.isValid(" é")).isFalse();
    }

    /** Without their last four characters, or with them, these are the Punycode of a letter. */
    @ParameterizedTest
    @ValueSource(strings = {"xu--min", "xu--min2024", "xu--Jos-dma", "xu--Jos-dma0000"})
    void anAsciiIdOfAnEarlierReleaseKeepsItsMeaning(String id) {
        assertThat(Names.ACCOUNT.shown(id)).isEqualTo(id);
        assertThat(Names.PAYMENT.shown(id)).isEqualTo(id);
        assertThat(Names.stored("José")).isNotEqualTo(id);
    }

    @Test
    void anyExistingIdThatLooksEncodedStaysReachableByWhatIsShown() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        for (int i = 0; i < 20_000; i++) {
            StringBuilder id = new StringBuilder("xu--");
            random.ints(random.nextInt(i % 2 == 0 ? 8 : 60), 0, 10).forEach(n -> id.append("abdmz059-A".charAt(n)));
            String shown = Names.ACCOUNT.shown(id.toString());

            assertThat(Names.ACCOUNT.isValid(shown)).as("%s, seed %d", id, seed).isTrue();
            assertThat(Names.stored(shown)).as("seed %d", seed).isEqualTo(id.toString());
        }
    }
}
