package io.murmuration.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.codec.ValueJson;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.FrequentItems;
import io.murmuration.core.apply.KeySample;
import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import java.util.List;

/**
 * Begins or ends a {@link KeySample}. The answer to the end has no field {@code commands} unless the same replica has
 * sampled the whole time.
 *
 * @param millis how long it lasts at most, or 0 to end it
 */
public record SampleQuery(String id, long millis, int limit) implements OperatorQuery {
    static final int SERIALIZER = -0x544F50;

    /** A further one ends the oldest. */
    private static final int SAMPLES_MAX = 4;

    @Override
    public Encoded encoded() {
        return new Encoded(
                SERIALIZER,
                "",
                new RowOutput().text(id).number(millis).number(limit).finish());
    }

    static SampleQuery of(RowInput in) {
        return new SampleQuery(in.text(), in.number(), (int) in.number());
    }

    @Override
    public byte[] answer(AppliedState<?> state, Codec codec, int bytesMax) {
        List<KeySample> samples = state.samples();
        KeySample sample =
                samples.stream().filter(each -> each.id.equals(id)).findAny().orElse(null);
        samples.remove(sample);
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (millis > 0) {
            samples.add(new KeySample(id, state, millis));
            samples.subList(0, Math.max(0, samples.size() - SAMPLES_MAX)).clear();
        } else if (sample != null) {
            ArrayNode keys = json.put("commands", sample.commands()).putArray("keys");
            sample.entities
                    .top(limit)
                    .forEach(each -> add(keys, each)
                            .put("kind", each.item().kind())
                            .put("key", each.item().key()));
            ArrayNode partitions = json.putArray("partitions");
            sample.partitions.top(limit).forEach(each -> add(partitions, each).put("partition", each.item()));
        }
        return ValueJson.bytesOf(json);
    }

    private static ObjectNode add(ArrayNode list, FrequentItems.Counted<?> counted) {
        return list.addObject()
                .put("commands", counted.count() - counted.error())
                .put("atMost", counted.count());
    }
}
