package io.murmuration.examples.bank.cli;

import io.murmuration.examples.bank.http.OriginGuard;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The origins from which a browser may write, besides the server's own. */
final class OriginOptions {
    @Option(
            names = "--origin",
            paramLabel = "URL",
            converter = Converter.class,
            description = "An address at which browsers reach the bank by a DNS name or through a reverse proxy, such"
                    + " as https://bank.example.com; repeatable. Writes from other origins are refused, and on"
                    + " loopback all requests for other names.")
    private List<String> origins = new ArrayList<>();

    List<String> list() {
        return List.copyOf(origins);
    }

    static final class Converter implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            try {
                return OriginGuard.origin(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
