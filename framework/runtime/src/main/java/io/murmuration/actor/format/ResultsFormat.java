package io.murmuration.actor.format;

import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.PinNoted;
import io.murmuration.core.model.StoreRecord.ResultsNoted;
import io.murmuration.core.model.StoreRecord.StateNoted;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The binary formats of the records that {@code FeatureLevel.CHECKED_REPLAY} and later levels add. */
final class ResultsFormat {
    private static final int WITH_PARTS = 2;
    private static final int WITH_ARCHIVERS = 2;

    private ResultsFormat() {}

    static List<Format<? extends StoreRecord>> records() {
        return List.of(
                Format.first("rn", ResultsNoted.class, ResultsFormat::write, ResultsFormat::results)
                        .withNextVersionIf(range -> !range.parts().isEmpty()),
                Format.first(
                                "sn",
                                StateNoted.class,
                                (out, state) -> {
                                    out.number(state.index());
                                    out.fixed(state.shape());
                                    out.fixed(state.hash());
                                    if (!state.parts().isEmpty()) {
                                        out.list(state.parts(), BinaryOutput::fixed);
                                    }
                                },
                                in -> new StateNoted(
                                        in.number(),
                                        in.fixed(),
                                        in.fixed(),
                                        in.version() < WITH_PARTS ? List.of() : in.list(BinaryInput::fixed)))
                        .withNextVersionIf(state -> !state.parts().isEmpty()),
                Format.first("pn", PinNoted.class, ResultsFormat::write, ResultsFormat::pins)
                        .withNextVersionIf(pins -> !pins.each().isEmpty()));
    }

    private static void write(BinaryOutput out, PinNoted pins) {
        out.number(pins.index());
        out.number(pins.graceNanos());
        if (!pins.each().isEmpty()) {
            out.list(pins.each(), (to, pin) -> {
                to.text(pin.archiver());
                to.number(pin.index());
                to.number(pin.graceNanos());
            });
        }
    }

    private static PinNoted pins(BinaryInput in) {
        return new PinNoted(
                in.number(),
                in.number(),
                in.version() < WITH_ARCHIVERS
                        ? List.of()
                        : in.list(each -> new PinNoted.Pin(each.text(), each.number(), each.number())));
    }

    private static void write(BinaryOutput out, ResultsNoted range) {
        out.number(range.first());
        out.number(range.last());
        out.fixed(range.decisions());
        writeByShape(out, range.values(), BinaryOutput::fixed);
        if (!range.parts().isEmpty()) {
            writeByShape(out, range.parts(), (to, parts) -> to.list(parts, BinaryOutput::fixed));
        }
    }

    private static <V> void writeByShape(BinaryOutput out, Map<Long, V> values, Format.Writer<V> writer) {
        out.list(List.copyOf(new TreeMap<>(values).entrySet()), (to, value) -> {
            to.fixed(value.getKey());
            writer.write(to, value.getValue());
        });
    }

    private static ResultsNoted results(BinaryInput in) {
        return new ResultsNoted(
                in.number(),
                in.number(),
                in.fixed(),
                byShape(in, BinaryInput::fixed),
                in.version() < WITH_PARTS ? Map.of() : byShape(in, each -> each.list(BinaryInput::fixed)));
    }

    private static <V> Map<Long, V> byShape(BinaryInput in, Format.Reader<V> reader) {
        return in.list(each -> Map.entry(each.fixed(), reader.read(each))).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
