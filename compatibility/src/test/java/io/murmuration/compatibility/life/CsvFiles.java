package io.murmuration.compatibility.life;

import io.murmuration.compatibility.life.Application.Money;
import io.murmuration.compatibility.life.Application.Sale;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Writes the model's customers and orders as two tables of another database would be copied out. */
final class CsvFiles {
    private CsvFiles() {}

    /** Returns the arguments that import the files into the deployed release. */
    static String of(Life life) throws IOException {
        Release release = life.release;
        Path customers = write(
                life.cluster.newPath("customers.csv"),
                "id,type,spent",
                life.model.spent.entrySet().stream()
                        .map(it -> it.getKey() + ",Account," + cell(new Money(it.getValue(), 0, 0), release)));
        Path orders = write(
                life.cluster.newPath("orders.csv"),
                "id,customer_id,mail,price,answered,reminded",
                life.model.orders.values().stream().map(sale -> line(sale, release)));
        return customers + " " + release.orders.current() + "=" + orders;
    }

    private static String line(Sale sale, Release release) {
        String cents = String.valueOf(sale.price().cents());
        return String.join(",", sale.id(), sale.customer(), sale.mail(), cell(sale.price(), release), cents, cents);
    }

    private static String cell(Money price, Release release) {
        return '"' + Sources.json(price, release).replace("\"", "\"\"") + '"';
    }

    private static Path write(Path file, String header, Stream<String> lines) throws IOException {
        return Files.write(file, Stream.concat(Stream.of(header), lines).toList());
    }
}
