package io.murmuration.core.apply.entities;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.request.AnswerVersion;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.internal.ValueCodec;

/** Encodes values as those of a {@link Row}. */
public record RowCodec(Codec codec) implements ValueCodec {
    @Override
    public byte[] encode(Object value) {
        return Row.valueOf(codec.encode(value));
    }

    @Override
    public Object decode(byte[] bytes) {
        return codec.decode(Row.entityOf(bytes));
    }

    @Override
    public String versionOf(Object answer, Object query) {
        return AnswerVersion.of(answer, codec.encodeReply(answer, query), codec);
    }

    @Override
    public byte[] encodeAnswer(Object answer, Object query) {
        return Row.valueOf(codec.encodeReply(answer, query));
    }
}
