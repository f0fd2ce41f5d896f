package io.murmuration.machine.internal;

import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Keys;
import io.murmuration.machine.Page;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.RowRange;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link RowRange}: a range of the positions of a source.
 *
 * @param bounds encodes them at each use, because a constant range may be older than {@link StoredConstants}
 * @param descends whether the last row comes first
 * @param positions where the page begins, and its limit
 */
public record RangeSpec<T>(Function<Boolean, PageSource> bounds, boolean descends, KeyRange positions)
        implements RowRange<T> {
    private static final int POSITION_LENGTH_MAX = 10_240;

    static <T> RangeSpec<T> of(String table, String index, Supplier<byte[]> from, Supplier<byte[]> until) {
        HexFormat hex = HexFormat.of();
        return new RangeSpec<>(
                down -> new PageSource("", table, index, hex.formatHex(from.get()), hex.formatHex(until.get()), down),
                false,
                KeyRange.all());
    }

    /** What the range reads. */
    public PageSource source() {
        return bounds.apply(descends);
    }

    /** The only implementation of a range. */
    public static <T> RangeSpec<T> of(RowRange<T> range) {
        return (RangeSpec<T>) range;
    }

    @Override
    public RowRange<T> descending() {
        return new RangeSpec<>(bounds, true, positions);
    }

    @Override
    public RowRange<T> in(String partition) {
        if (!"".equals(partition) && !Keys.isValid(partition)) {
            throw Refusals.ofRange(
                    "Its partition must be a text of up to " + Keys.LENGTH_MAX + " characters of valid Unicode.");
        }
        return new RangeSpec<>(bounds.andThen(source -> source.in(partition)), descends, positions);
    }

    @Override
    public RowRange<T> limitedTo(int rows) {
        if (rows < 1) {
            throw Refusals.ofRange("Its limit is " + rows + "; " + Refusals.LIMIT_TOO_LOW);
        }
        return new RangeSpec<>(bounds, descends, positions.limitedTo(rows));
    }

    @Override
    public RowRange<T> continuingAt(Optional<String> next) {
        String position = next.orElse("");
        if (position.length() > POSITION_LENGTH_MAX
                || position.length() % 2 != 0
                || !position.chars().allMatch(HexFormat::isHexDigit)) {
            throw Refusals.ofRange(Refusals.INVALID_POSITION);
        }
        return new RangeSpec<>(bounds, descends, positions.continuingAt(next));
    }

    /** The positions for a query, which refuses one of another list. {@code owner} is null across entities. */
    public KeyRange checkedPositions(@Nullable String owner) {
        return positions.from().isEmpty()
                ? positions
                : new KeyRange(
                        new QueryPositions(source(), owner).checked(positions.from()),
                        positions.until(),
                        positions.limit());
    }

    /** Like {@link #rowsOf} for a query, whose next position names its list. */
    public RowPage<T> answerOf(Page<T> page, @Nullable String owner) {
        return rowsOf(
                new Page<>(page.entries(), page.next().map(next -> new QueryPositions(source(), owner).tagged(next))),
                owner);
    }

    /** Gives the rows of a page their keys in place of their positions. {@code owner} is null across entities. */
    public RowPage<T> rowsOf(Page<T> page, @Nullable String owner) {
        PageSource source = source();
        List<RowPage.Entry<T>> entries = new ArrayList<>();
        for (Page.Entry<T> each : page.entries()) {
            List<String> parts = CellKeys.parts(source.suffixAt(each.key()), 0);
            String entity = owner != null ? owner : parts.get(source.index().isEmpty() ? 0 : 1);
            entries.add(new RowPage.Entry<>(entity, parts.get(parts.size() - 1), each.entity()));
        }
        return new RowPage<>(entries, page.next());
    }
}
