package io.murmuration.examples.bank.payments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PaymentFileTest {
    private static final List<String> PAYMENTS = List.of("t1,,ann,900", "t2,ann,joe,40", "t3,joe,,5");
    private static final String ROWS = "t1,,ann,900\nt2,ann,joe,40\nt3,joe,,5\n";

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(
            strings = {
                ROWS,
                "id,from,to,amount\n" + ROWS,
                "id,to,from,amount\nt1,ann,,900\nt2,joe,ann,40\nt3,,joe,5",
                "Amount;TO;From;Id\r\n900;ann;;t1\r\n40;joe;ann;t2\r\n5;;joe;t3\r\n",
                "id\tfrom\tto\tamount\rt1\t\t\"ann\"\t900\rt2\tann\tjoe\t40\rt3\t\"joe\"\t\t5\r",
                "t1||ann|900\nt2|ann|joe|40\nt3|joe||5\n",
                "t1;;ann;900;\nt2;ann;joe;40;\n;;;;\nt3;joe;;5;\n",
                "sep=:\nid:to:from:amount\nt1:ann::900\nt2:joe:ann:40\nt3::joe:5\n",
                "sep=;\nt1;;ann;900\nt2;ann;joe;40\nt3;joe;;5\n",
                "\"t1\",\"\",\"ann\",\"900\"\n\"t2\", \"ann\" ,\"joe\",40\nt3,\" joe \",,5\n",
                " id , from , to , amount \n t1 , , ann\u00A0, 900\nt2, ann, joe, 40\n   \nt3, joe, , 5 \n",
                "Payroll, May; final\nFrom,2031-05-01,To,2031-05-31\n\"Draft\n,,,\nid,from,to,amount\n" + ROWS,
                "id,from,to,amount,note\n" + ROWS,
                "id,from,to,amount,\nt1,,ann,900,\nt2,ann,joe,40,rent\nt3,joe,,5,\n",
                "id,from,to,amount,branch\nt1,,ann,900,100\nt2,ann,joe,40,200\nt3,joe,,5,\n",
                ",id,from,to,amount\n0,t1,,ann,900,\n1,t2,ann,joe,40,\n2,t3,joe,,5,\n",
                "\"a\nb\",id,from,to,amount\n\"x,\n\n\"\"y\"\"\",t1,,ann,900\n,t2,ann,joe,40\n5\" disk,t3,joe,,5\n",
                "id,from,to,amount\nt1,,ann,900\n\uFEFF\"ID\",from,to,amount\nt2,ann,joe,40\nt3,joe,,5\n"
            })
    void readsTheSamePaymentsFromEachForm(String text) throws Exception {
        assertThat(read(text)).isEqualTo(PAYMENTS);
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, true",
        "UTF-16LE, true",
        "UTF-16BE, true",
        "UTF-16LE, false",
        "UTF-16BE, false",
        "UTF-32LE, true",
        "windows-1252, false"
    })
    void readsEachEncoding(String charset, boolean byteOrderMark) throws Exception {
        String text = "id;note;to;from;amount\r\nt1;caf\u00e9;ann;;900\r\nt2;\u20ac;joe;ann;40\r\nt3;\u00f0;;joe;5\r\n";
        Path file = dir.resolve("payments.csv");
        Files.writeString(file, (byteOrderMark ? "\uFEFF" : "") + text, Charset.forName(charset));

        assertThat(read(file)).isEqualTo(PAYMENTS);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "id,payee,payer,amount | no column named from or to",
                "id,to,source,amount | no column named from.",
                "id,to,amount | no column named from.",
                "id,from,to,amount (EUR) | no column named amount",
                "id,from,to,amount,To | more than one column named to",
                "Column1,Column2,Column3,Column4 | no column named id or from or to or amount",
                "uuid4,to_account,from_account,amount_cents | no column named id or from or to or amount",
                "Nr,An,Von,Betrag | no column named id or from or to or amount",
                "ref,payee,payer,sum,2031 | no column named id",
                "# id,to,from,amount | no column named id.",
                "id to from amount | same separator",
                "\"id,to,from,amount | a quote is not closed"
            })
    void refusesAnAmbiguousHeaderWhereverPaymentsFollowIt(String header, String fault) {
        assertRefused(header + "\n" + ROWS, "line 1 ", fault);
        assertRefused("Payroll\n\n" + header + "\n" + ROWS, "line 3 ", fault);
        assertRefused("id,from,to,amount\nt0,,ann,1\n" + header + "\n" + ROWS, "line 3 ", fault);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Q4 ref,Payee,Payer,Sum",
                "1,An,Von,Betrag",
                "rent,ann,joe,ten",
                "ref,merchant,customer,amount",
                "ref,merchant,customer,cents"
            })
    void refusesAFirstRowThatMayBeAHeaderAlthoughItResemblesABadPayment(String header) {
        assertRefused(header + "\nt0,merchant,ann,1\n" + ROWS, "line 1 ", "looks like a header");
    }

    @Test
    void reportsABadRowBelowTheTopIfOtherRowsUseItsAccounts() throws Exception {
        assertThat(read("id,from,to,amount\nrent,ann,joe,ten\n" + ROWS)).containsExactlyElementsOf(badThenPayments(2));
    }

    @Test
    void refusesASecondHeaderWithAnotherOrder() {
        assertRefused("id,from,to,amount\n" + ROWS + "id,to,from,amount\nt4,ann,,1\n", "line 5 ", "split the file");
        assertRefused(ROWS.repeat(400) + "id,to,from,amount\nt4,ann,,1\n", "line 1201 ", "split the file");
    }

    @Test
    void refusesAPaymentAboveTheHeader() {
        assertRefused("Report,May,,2031\nid,from,to,amount\n" + ROWS, "line 1 ", "above the header on line 2");
        assertRefused("7.00;ann;;t0\namount;to;from;id\n1;ann;;t1\n", "line 1 ", "above the header on line 2");
    }

    @Test
    void refusesAWorkbook() {
        assertRefused("PK\3\4", "Save it as CSV");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "t0,,ann,12.00",
                "t0,sue,max,ten",
                "rent7,ann,joe,ten",
                ",sue,max,7",
                "t0,ann",
                "Payroll, May 2031",
                "t0,\"ann,joe,7",
                "t0,\"ann\"x,joe,7"
            })
    void reportsABadRowAndReadsTheOthers(String bad) throws Exception {
        assertThat(read(bad + "\n" + ROWS)).containsExactlyElementsOf(badThenPayments(1));
        assertThat(read("id,from,to,amount\n" + bad + "\n" + ROWS)).containsExactlyElementsOf(badThenPayments(2));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1,200",
                "\"1,200\"",
                "1,200.00",
                "12,50",
                "12.00",
                "1.200",
                "1 200",
                "1.2E+3",
                "12.000",
                "1200.5",
                "1.2005E+03",
                "9007199254740993.0",
                "$12",
                "-5"
            })
    void neverReinterpretsAnAmount(String amount) throws Exception {
        for (String extra : List.of("", ",", ",note")) {
            for (String end : List.of("\n", ",\n")) {
                assertThat(read("id,from,to,amount" + extra + "\nt0,,ann," + amount + end + ROWS))
                        .containsExactlyElementsOf(badThenPayments(2));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1200.0", "1.200E+03", "1.2000000e3"})
    void readsAWholeAmountThatIsWrittenAsAFloat(String amount) throws Exception {
        assertThat(read("id,from,to,amount\nt0,,ann," + amount + "\n"))
                .isEqualTo(read("id,from,to,amount\nt0,,ann,1200\n"));
    }

    @Test
    void rejectsARowWhoseFieldsMayHaveShifted() throws Exception {
        assertThat(read("id,amount,from,to\nt0,1,200,ann,\n")).containsExactly("bad 2");
        assertThat(read("id,note,from,to,amount,ref\nt0,ann,joe,100,7\n")).containsExactly("bad 2");
        assertThat(read("id,amount,note,from,to\nt0,7,rent,May,ann,\nt1,900,,,ann\n"))
                .containsExactly("bad 2", "t1,,ann,900");
    }

    @Test
    void aFooterIsABadRowAndNoHeader() throws Exception {
        assertThat(read(ROWS + "Total,,,945\nSigned,by,the,treasurer\n"))
                .startsWith(PAYMENTS.toArray(String[]::new))
                .endsWith("bad 4", "bad 5");
    }

    @Test
    void anUnclosedQuoteCostsOneLine() throws Exception {
        assertThat(read("\"t0\",\"\",\"ann\",\"7\n\"t1\",\"\",\"ann\",\"900\"\n"))
                .containsExactly("bad 1", "t1,,ann,900");
        assertThat(read("t0,,ann,\"7\n" + ROWS.repeat(3000))).hasSize(9001).startsWith("bad 1", "t1,,ann,900");
    }

    @Test
    void reportsPaymentsBetweenTwoStrayQuotesWithoutExecutingThem() throws Exception {
        assertThat(read("id,from,to,amount,note\nt1,,ann,900,\"\nt2,ann,joe,40,\nt3,joe,,5,\"\nt4,,joe,1,\n"))
                .containsExactly("t1,,ann,900", "bad 3", "bad 4", "t4,,joe,1");
    }

    @Test
    void twoStrayQuotesDoNotMergeTwoPayments() throws Exception {
        assertThat(read("id,note,from,to,amount\nt1,\"x,,ann,900\nt2,y\",ann,joe,40\n"))
                .containsExactly("bad 2", "bad 3");
        assertThat(read("id,note,from,to,amount\nt2,\"Joe\nMain St, 5\",ann,joe,40\n"))
                .containsExactly("t2,ann,joe,40");
    }

    @Test
    void keepsTheIdOfAPlainLineLiterally() throws Exception {
        List<String> lines = List.of("\"t1\",,ann,9", "\"t2,,ann,9", "t3\",,ann,9", "a;b|c,,ann,9", "id,from,to,9");

        assertThat(read(String.join("\n", lines))).isEqualTo(lines);
    }

    @Test
    void numbersLinesAsAnEditorDoes() throws Exception {
        assertThat(read("Payroll\rid,from,to,amount,note\r\nt1,,ann,900,\"a\r\nb\"\n\rt2,,ann,x,\n"))
                .containsExactly("t1,,ann,900", "bad 6");
    }

    private static List<String> badThenPayments(int line) {
        List<String> expected = new ArrayList<>(PAYMENTS);
        expected.add(0, "bad " + line);
        return expected;
    }

    private void assertRefused(String text, String... message) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(PaymentFileException.class)
                .hasMessageContainingAll(message);
    }

    private List<String> read(String text) throws IOException {
        return read(Files.writeString(dir.resolve("payments.csv"), text));
    }

    private static List<String> read(Path file) throws IOException {
        List<String> rows = new ArrayList<>();
        try (PaymentFile.Reader reader = PaymentFile.scan(file).read()) {
            for (Row.Parsed parsed = reader.next(); parsed != null; parsed = reader.next()) {
                rows.add(parsed instanceof Row.Good good ? good.row().csv() : "bad " + ((Row.Bad) parsed).line());
            }
        }
        return rows;
    }
}
