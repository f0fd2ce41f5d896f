package io.murmuration.testkit.history;

/**
 * Holds a partition's calls and returns in time order, as a doubly linked list. The search lifts an operation out when
 * it linearizes it, and puts it back when it backtracks (Lowe 2017, after Wing and Gong 1993). Both take constant time,
 * provided that operations are put back in reverse order.
 */
final class EventList {
    /** Marks the end of the list. */
    static final int END = -1;

    private final int operations;
    private final int answered;
    private final int[] next;
    private final int[] previous;

    /**
     * Creates the list of all events. At the same nanosecond a call precedes a return, so the two are concurrent.
     *
     * @param calls the call time of each operation, answered operations first
     * @param returns the return time of each answered operation
     */
    EventList(long[] calls, long[] returns) {
        this.operations = calls.length;
        this.answered = returns.length;
        int head = calls.length + returns.length;
        this.next = new int[head + 1];
        this.previous = new int[head + 1];
        long[] times = new long[head];
        System.arraycopy(calls, 0, times, 0, calls.length);
        System.arraycopy(returns, 0, times, calls.length, returns.length);
        int last = head;
        for (int event : PositionSort.all(times)) {
            next[last] = event;
            previous[event] = last;
            last = event;
        }
        next[last] = END;
    }

    int first() {
        return next[next.length - 1];
    }

    int after(int event) {
        return next[event];
    }

    /** A call's event number is its operation's number. */
    boolean isCall(int event) {
        return event >= 0 && event < operations;
    }

    int operationOf(int returnEvent) {
        return returnEvent - operations;
    }

    void lift(int operation) {
        unlink(operation);
        if (operation < answered) {
            unlink(operations + operation);
        }
    }

    void putBack(int operation) {
        if (operation < answered) {
            link(operations + operation);
        }
        link(operation);
    }

    private void unlink(int event) {
        next[previous[event]] = next[event];
        if (next[event] != END) {
            previous[next[event]] = previous[event];
        }
    }

    private void link(int event) {
        next[previous[event]] = event;
        if (next[event] != END) {
            previous[next[event]] = event;
        }
    }
}
