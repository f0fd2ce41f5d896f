package io.murmuration.examples.bank.payments;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncodingTest {
    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource({"UTF-8, José", "UTF-8, 𠮷田", "UTF-16, Иван", "windows-1252, José", "windows-1252, Conceição"})
    void readsAName(String charset, String name) throws IOException {
        assertThat(first(charset, name)).isEqualTo(new Row.Good(new Row(2, name + " 1", null, name, 5)));
    }

    @ParameterizedTest
    @CsvSource({"windows-1251, Иван", "windows-1251, Ян", "windows-1253, Ελένη", "GBK, 李明"})
    void doesNotGuessAnotherScriptsCodePage(String charset, String name) throws IOException {
        assertThat(first(charset, name))
                .isInstanceOfSatisfying(
                        Row.Bad.class, bad -> assertThat(bad.why()).contains("save the file as UTF-8"));
    }

    private Row.Parsed first(String charset, String name) throws IOException {
        String text = "id,from,to,amount\n" + name + " 1,," + name + ",5\n";
        Path file = Files.writeString(dir.resolve("payments.csv"), text, Charset.forName(charset));
        try (PaymentFile.Reader reader = PaymentFile.scan(file).read()) {
            return Objects.requireNonNull(reader.next());
        }
    }
}
