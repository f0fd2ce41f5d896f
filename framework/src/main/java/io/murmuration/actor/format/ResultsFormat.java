package io.murmuration.actor.format;

import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.ResultsNoted;
import io.murmuration.core.model.StoreRecord.StateNoted;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The binary formats of the records that {@code FeatureLevel.CHECKED_REPLAY} adds. */
final class ResultsFormat {
    private ResultsFormat() {}

    static List<Format<? extends StoreRecord>> records() {
        return List.of(
                Format.first("rn", ResultsNoted.class, ResultsFormat::write, ResultsFormat::results),
                Format.first(
                        "sn",
                        StateNoted.class,
                        (out, state) -> {
                            out.number(state.index());
                            out.fixed(state.shape());
                            out.fixed(state.hash());
                        },
                        in -> new StateNoted(in.number(), in.fixed(), in.fixed())));
    }

    private static void write(BinaryOutput out, ResultsNoted range) {
        out.number(range.first());
        out.number(range.last());
        out.fixed(range.decisions());
        out.list(List.copyOf(new TreeMap<>(range.values()).entrySet()), (to, value) -> {
            to.fixed(value.getKey());
            to.fixed(value.getValue());
        });
    }

    private static ResultsNoted results(BinaryInput in) {
        return new ResultsNoted(
                in.number(),
                in.number(),
                in.fixed(),
                in.list(each -> Map.entry(each.fixed(), each.fixed())).stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }
}
