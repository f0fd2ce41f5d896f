package io.murmuration.testkit.history;

import java.util.Optional;

/**
 * Models one counter per key, which starts at 0 and overflows like a {@code long}.
 *
 * <ul>
 *   <li>{@code add}: the input is an integer, and the output is the new sum
 *   <li>{@code read}: the output is the sum
 * </ul>
 */
public final class CounterModel implements Model<Long> {
    /** Creates the model. */
    public CounterModel() {}

    @Override
    public Long initial() {
        return 0L;
    }

    @Override
    public Optional<Long> step(Long sum, Operation operation) {
        long after = switch (operation.op()) {
            case "read" -> sum;
            case "add" -> sum + Values.number(operation, operation.input(), "The input");
            default -> throw Values.unknownOp(operation, "a counter", "add and read");
        };
        boolean fits = operation.status() == Operation.Status.UNKNOWN || Values.isNumber(operation.output(), after);
        return fits ? Optional.of(after) : Optional.empty();
    }

    @Override
    public boolean readsOnly(Operation operation) {
        return operation.op().equals("read");
    }
}
