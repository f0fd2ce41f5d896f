package io.murmuration.core.apply.rows;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Effect;
import io.murmuration.core.model.ManagedState.Hold;
import io.murmuration.core.model.ManagedState.Parked;
import io.murmuration.core.model.ManagedState.SetAside;
import io.murmuration.core.model.ManagedState.Timer;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The values of the rows that hold a timer, an effect or an idempotency key. The last two begin with the key of the
 * entity that their fold has written, if any; a timer's own key names its entity. This is a stored format.
 */
public final class RowFormat {
    private static final int PARKED = 1;
    private static final int SET_ASIDE = 2;
    private static final int ON_CLOCK = 3;

    private static final int REPLIED = 0;
    private static final int DECLINED = 1;
    private static final int DECLINED_WITH_VALUE = 2;
    private static final int UNENCODABLE = 3;
    private static final int ABORTED = 4;

    private RowFormat() {}

    /** The timer, effect or idempotency key in a row; null for a row that only helps to find one. */
    public static @Nullable Record contentOf(Row row) {
        if (RowKind.TIMER.includes(row)) {
            return timer(row);
        }
        if (RowKind.EFFECT.includes(row)) {
            return effect(row.value());
        }
        return RowKind.KEY.includes(row) ? key(row.value()) : null;
    }

    /**
     * Like {@link #contentOf}, but null for a key that was dropped, and without the hold of a timer that was retried.
     */
    public static @Nullable Record liveContentOf(Row row, RowCounters counters) {
        Record content = contentOf(row);
        if (content instanceof Timer timer
                && timer.hold() instanceof SetAside
                && RowKind.numberIn(row.key(), 3) != counters.timers().setAsideList()) {
            return new Timer(timer.key(), timer.dueMillis(), timer.sequence(), timer.command());
        }
        boolean dropped = content instanceof ManagedState.Key key
                && (RowKind.numberIn(row.key(), 1) < counters.keys().retainedFrom()
                        || key.elapsedMillis() < counters.keys().retainedSinceMillis());
        return dropped ? null : content;
    }

    /** Whether a row without content has the same value on all replicas. The sizes of effects can differ. */
    public static boolean isComparable(Row row) {
        return !RowKind.EFFECT_QUEUE.includes(row);
    }

    /** Such rows depend on the sizes of replies, which can differ between replicas. */
    public static boolean listsKeysByPartition(Row row) {
        return KeyPartitions.includes(row);
    }

    static byte[] ofTimer(Timer timer) {
        RowOutput out = new RowOutput().text(timer.key()).encoded(timer.command());
        if (timer.hold() instanceof Parked parked) {
            return out.number(PARKED).text(parked.queue()).finish();
        }
        return (timer.hold() instanceof SetAside aside
                        ? out.number(SET_ASIDE).text(aside.why())
                        : out.number(timer.isOnClock() ? ON_CLOCK : 0))
                .finish();
    }

    static Timer timer(Row row) {
        RowInput in = new RowInput(row.value());
        return new Timer(
                in.text(), RowKind.numberIn(row.key(), 2), RowKind.numberIn(row.key(), 1), in.encoded(), hold(in));
    }

    private static @Nullable Hold hold(RowInput in) {
        return switch ((int) in.number()) {
            case 0 -> null;
            case PARKED -> new Parked(in.text());
            case SET_ASIDE -> new SetAside(in.text());
            case ON_CLOCK -> new ManagedState.OnClock();
            default -> throw RowInput.corrupt();
        };
    }

    public static byte[] ofEffect(byte[] owner, Effect effect) {
        return new RowOutput()
                .bytes(owner)
                .text(effect.key())
                .number(effect.id().getMostSignificantBits())
                .number(effect.id().getLeastSignificantBits())
                .number(effect.index())
                .number(effect.timeMillis())
                .encoded(effect.value())
                .number(effect.elapsedMillis())
                .finish();
    }

    public static Effect effect(byte[] value) {
        RowInput in = afterOwner(value);
        return new Effect(
                in.text(), new UUID(in.number(), in.number()), in.number(), in.number(), in.encoded(), in.number());
    }

    /** {@code superseded} says that the key has been dropped and used again, so that its name leads to a later row. */
    public static byte[] ofKey(byte[] owner, ManagedState.Key key, boolean superseded) {
        RowOutput out = new RowOutput()
                .bytes(owner)
                .text(key.key())
                .number(key.fingerprint())
                .number(key.index())
                .number(key.elapsedMillis());
        return write(out, key.reply())
                .number(key.contents())
                .number(superseded ? 1 : 0)
                .finish();
    }

    public static ManagedState.Key key(byte[] value) {
        RowInput in = afterOwner(value);
        return new ManagedState.Key(in.text(), in.number(), in.number(), in.number(), reply(in), in.number());
    }

    static boolean isSuperseded(byte[] value) {
        return value[value.length - 1] != 0;
    }

    /** The key of the entity whose fold has written an effect or idempotency key; empty if that is unknown. */
    public static byte[] owner(byte[] value) {
        return new RowInput(value).bytes();
    }

    private static RowInput afterOwner(byte[] value) {
        RowInput in = new RowInput(value);
        var _ = in.bytes();
        return in;
    }

    public static RowOutput write(RowOutput out, Reply reply) {
        if (reply instanceof Reply.Replied replied) {
            return out.number(REPLIED).encoded(replied.value());
        } else if (reply instanceof Reply.Declined declined) {
            Encoded value = declined.value();
            return value == null
                    ? out.number(DECLINED).text(declined.reason())
                    : out.number(DECLINED_WITH_VALUE).text(declined.reason()).encoded(value);
        } else if (reply instanceof Reply.Unencodable unencodable) {
            return out.number(UNENCODABLE).text(unencodable.why());
        } else if (reply instanceof Reply.Aborted aborted && aborted.cause() == Reply.Aborted.Cause.FOLD_THREW) {
            return out.number(ABORTED).text(aborted.why());
        }
        throw new InvariantViolation("An idempotency key cannot have the reply " + reply + ".");
    }

    public static Reply reply(RowInput in) {
        return switch ((int) in.number()) {
            case REPLIED -> new Reply.Replied(in.encoded());
            case DECLINED -> new Reply.Declined(in.text());
            case DECLINED_WITH_VALUE -> new Reply.Declined(in.text(), in.encoded());
            case UNENCODABLE -> new Reply.Unencodable(in.text());
            case ABORTED -> new Reply.Aborted(Reply.Aborted.Cause.FOLD_THREW, in.text());
            default -> throw RowInput.corrupt();
        };
    }
}
