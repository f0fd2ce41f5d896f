package io.murmuration.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.murmuration.codec.ValueJson;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.leader.ReplyCheck;
import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Applied;
import org.jspecify.annotations.Nullable;

/** Runs the fold of a command on the current entities, and discards its result. */
public record PreviewQuery(Encoded command, String caller, long millis) implements OperatorQuery {
    static final int SERIALIZER = -0x505245;

    /** A larger reply is left out of the outcome of a line. */
    private static final int REPLY_BYTES_MAX = 4 << 10;

    @Override
    public Encoded encoded() {
        return new Encoded(
                SERIALIZER,
                "",
                new RowOutput().encoded(command).text(caller).number(millis).finish());
    }

    static PreviewQuery of(RowInput in) {
        return new PreviewQuery(in.encoded(), in.text(), in.number());
    }

    @Override
    public byte[] answer(AppliedState<?> state, Codec codec, int bytesMax) {
        ObjectNode outcome;
        try {
            Change change = state.evaluator().preview(command, caller, millis);
            Applied<?, ?> result = change.fold().result();
            String reason = result.reason() != null ? result.reason() : ReplyCheck.whyRefused(state, change);
            outcome = reason != null ? rejected(reason) : applied(result.reply(), ValueJson.of(codec));
        } catch (FoldFailed failure) {
            outcome = rejected(failure.problem());
        }
        return ValueJson.bytesOf(outcome);
    }

    /** The outcome of a command, as {@code murmuration send} lists it. */
    public static ObjectNode applied(@Nullable Object reply, ValueJson values) {
        ObjectNode outcome = JsonNodeFactory.instance.objectNode().put("outcome", "applied");
        byte[] json = reply == null ? null : values.writeByClass(reply);
        if (json != null && json.length > REPLY_BYTES_MAX) {
            return outcome.put("reason", "Its reply is not listed, because it exceeds " + REPLY_BYTES_MAX + " bytes.");
        }
        return json == null ? outcome : outcome.putRawValue("reply", new RawValue(new String(json, UTF_8)));
    }

    public static ObjectNode rejected(String reason) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("outcome", "rejected")
                .put("reason", ReplyLimits.truncated(reason));
    }
}
