package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.CborTree;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Big numbers keep the bytes that 0.6.0 wrote. With the rule of RFC 8949, the negative ones would be one less. */
final class CodecBigNumbersTest {
    record Amounts(BigInteger whole, BigDecimal decimal) implements Command<Void> {}

    @AutoClose
    private static final Codecs CODECS = new Codecs();

    static Stream<Arguments> stored() {
        return Stream.of(
                stored("-1", "c34101", "c4822120"),
                stored("-256", "c3420100", "c4822138ff"),
                stored("-9223372036854775808", "c349008000000000000000", "c482213b7fffffffffffffff"),
                stored("-9223372036854775809", "c349008000000000000001", "c48221c349008000000000000001"),
                stored("-18446744073709551616", "c349010000000000000000", "c48221c349010000000000000000"),
                stored(
                        "-123456789012345678901234567890",
                        "c34d018ee90ff6c373e0ee4e3f0ad2",
                        "c48221c34d018ee90ff6c373e0ee4e3f0ad2"),
                stored("18446744073709551616", "c249010000000000000000", "c48221c249010000000000000000"));
    }

    /** The decimal has the same digits and two places. Both values are in hexadecimal, without their fields' names. */
    private static Arguments stored(String digits, String wholeHex, String decimalHex) {
        String hex = "bf6577686f6c65" + wholeHex + "67646563696d616c" + decimalHex + "ff";
        BigInteger whole = new BigInteger(digits);
        return Arguments.of(
                new Amounts(whole, new BigDecimal(whole, 2)), HexFormat.of().parseHex(hex));
    }

    @ParameterizedTest
    @MethodSource("stored")
    void theCodecWritesAndReadsTheStoredBytes(Amounts amounts, byte[] bytes) {
        Codec codec = CODECS.of(Amounts.class);

        assertThat(codec.encode(amounts).bytes()).inHexadecimal().isEqualTo(bytes);
        assertThat(codec.decode(new Encoded(CborSerializer.IDENTIFIER, Amounts.class.getName(), bytes)))
                .isEqualTo(amounts);
    }

    /** Migrations and the command-line tool work on trees. */
    @ParameterizedTest
    @MethodSource("stored")
    void aTreeHasTheStoredNumbersAndIsWrittenBackWithThem(Amounts amounts, byte[] bytes) throws IOException {
        JsonNode tree = CborTree.read(Parsers.cbor(), bytes);
        ObjectMapper mapper = new ObjectMapper(Parsers.cbor());

        assertThat(tree.get("whole").bigIntegerValue()).isEqualTo(amounts.whole());
        assertThat(tree.get("decimal").decimalValue()).isEqualTo(amounts.decimal());
        assertThat(mapper.readValue(mapper.writeValueAsBytes(tree), Amounts.class))
                .isEqualTo(amounts);
    }
}
