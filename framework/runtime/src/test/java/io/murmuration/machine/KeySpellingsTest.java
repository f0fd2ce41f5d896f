package io.murmuration.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.machine.internal.CombinedKeys;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeySpellingsTest {
    /** Each row lists the spellings of its first, with ' for a quotation mark and / for a backslash. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a|'a'",
                "'a'|a",
                "'a/'b//$'|a'b/$",
                "a'b/|'a/'b//'",
                " 'a b' |a b|'a b'",
                "'a';x=1; y='/';';z|a|'a'",
                "a;x=1|'a;x=1'",
                "'/'a/''",
                "''|'/'/''",
                "'a|'/'a'",
                "'/a'|'/'//a/''",
                "'a', 'a'|'/'a/', /'a/''",
                "'a';|'/'a/';'"
            })
    void listsTheHeaderAndItsOtherSpellings(String row) {
        List<String> spellings =
                List.of(row.replace('\'', '"').replace('/', '\\').split("\\|", -1));

        assertThat(Keys.spellings(spellings.get(0))).isEqualTo(spellings);
        assertThat(CombinedKeys.spellingsOf(Keys.anyOf(spellings))).isEqualTo(spellings);
    }

    @Test
    void quotesAndEscapesDoNotCountTowardTheLength() {
        String longest = "\\".repeat(Keys.LENGTH_MAX);

        assertThat(Keys.spellings(longest)).containsExactly(longest);
        assertThat(Keys.spellings('"' + longest + longest + '"')).containsExactly(longest);
        assertThat(Keys.spellings('"' + longest + longest + "a\"")).isEmpty();
        assertThatThrownBy(() -> Keys.anyOf(Keys.spellings(""))).hasMessageContaining("1 to 256 characters");
    }

    @Test
    void aPrefixAndASuffixApplyToEachSpelling() {
        assertThat(CombinedKeys.spellingsOf("<" + Keys.anyOf(List.of("a", "b")) + ">"))
                .containsExactly("<a>", "<b>");
    }

    @Test
    void onlyVersion2OfALoggedCommandHasSpellings() {
        Encoded command = new Encoded(3, "", new byte[] {9});
        KeyedCommand old = new KeyedCommand(Keys.anyOf(List.of("a", "b")), 7, command);
        KeyedCommand spelled = new KeyedCommand(List.of("a", "b"), 7, command);

        assertThat(KeyedCommand.of(old.wrapped())).isEqualTo(old);
        assertThat(KeyedCommand.of(spelled.wrapped())).isEqualTo(spelled);
        assertThat(HexFormat.of().formatHex(spelled.wrapped().bytes()))
                .isEqualTo("02000000030000000000000007000561efb7906209");
    }
}
