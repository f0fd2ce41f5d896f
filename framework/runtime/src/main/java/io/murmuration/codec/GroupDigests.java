package io.murmuration.codec;

import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.codec.cbor.ValueHasher;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.hash.ValueDigests;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.spi.Relayed;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Hashes the values of one replica by their contents, so that neither Jackson nor hash order affects the result. */
public final class GroupDigests implements ValueDigests {
    private final ValueForms forms;
    private ValueHasher hasher;

    private GroupDigests(ValueForms forms) {
        this.forms = forms;
        this.hasher = ValueHasher.reusable(forms.parts, () -> false);
    }

    /** The digests for a codec from {@link GroupCodec#forGroup}; null for any other. */
    public static @Nullable ValueDigests of(@Nullable Codec codec) {
        return codec instanceof GroupCodec group ? new GroupDigests(group.valueForms()) : null;
    }

    /** The classes that are hashed in the values of a form. */
    public static Set<Class<?>> classesOf(Form form) {
        return ((ValueForms.Form) form).classes();
    }

    /** Whether a value has the declared type of a form. */
    public static boolean admits(Form form, Object value) {
        return ((ValueForms.Form) form).declared().isTypeOrSuperTypeOf(value.getClass());
    }

    @Override
    public @Nullable Form ofReply(Object command) {
        return forms.replies.get(SealedTypes.classOf(command));
    }

    @Override
    public @Nullable Form ofAction(Object value) {
        RequestOrAnswer<?> request = RequestOrAnswer.in(value);
        if (request != null) {
            return forms.of(request, value instanceof Relayed<?>);
        }
        return value instanceof Relayed<?> carrier
                ? forms.relayed.get(SealedTypes.classOf(Objects.requireNonNull(carrier.command())))
                : forms.actions.get(SealedTypes.classOf(value));
    }

    @Override
    public @Nullable Form ofState() {
        return forms.state;
    }

    @Override
    public @Nullable Form withShape(long shape) {
        return forms.byShape.get(shape);
    }

    @Override
    public @Nullable Form asNoted(long shape, List<Long> parts) {
        return parts.isEmpty() ? withShape(shape) : forms.asNoted(shape, parts);
    }

    @Override
    public long hash(Form form, @Nullable Object value) {
        try {
            return hash(hasher, (ValueForms.Form) form, value);
        } catch (Throwable unreadable) {
            ApplicationErrors.rethrowIfFatal(unreadable);
            hasher = ValueHasher.reusable(forms.parts, () -> false);
            return 0;
        }
    }

    @Override
    public OptionalLong hashState(Form form, Object state, BooleanSupplier cancelled) {
        try {
            return OptionalLong.of(hash(ValueHasher.reusable(forms.parts, cancelled), (ValueForms.Form) form, state));
        } catch (Throwable cancelledOrUnreadable) {
            ApplicationErrors.rethrowIfFatal(cancelledOrUnreadable);
            return OptionalLong.empty();
        }
    }

    private static long hash(ValueHasher hasher, ValueForms.Form form, @Nullable Object value) {
        return hasher.quickly(value, form.declared(), form.classes(), form.omitted());
    }
}
