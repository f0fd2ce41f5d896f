package io.murmuration.chaos;

import io.murmuration.testkit.history.Operation;
import io.murmuration.testkit.history.Operation.Status;

/**
 * A command or a read as its client saw it. Times are nanoseconds since the run began, on the runner's clock.
 *
 * @param identity a command's digest; empty for a read
 * @param input a command's text
 * @param returnNanos when the answer or the failure arrived
 * @param index the log index, if the answer gave one; otherwise 0
 * @param result the digest of the reply or of the state
 * @param output the text of the reply or of the state
 */
record Call(
        String node,
        String identity,
        String input,
        long callNanos,
        long returnNanos,
        Status status,
        long index,
        String result,
        String output) {

    boolean isRead() {
        return identity.isEmpty();
    }

    boolean isAnswered() {
        return status == Status.OK;
    }

    /** Completes this call with a node's answer; see {@link ChaosNode}. */
    Call completed(String answer, long nanos) {
        String[] words = answer.split(" ", 4);
        if (words[0].equals("ok")) {
            long at = Long.parseLong(words[1]);
            return new Call(node, identity, input, callNanos, nanos, Status.OK, at, words[2], words[3]);
        }
        Status outcome = words[0].equals("fail") ? Status.FAIL : Status.UNKNOWN;
        return new Call(node, identity, input, callNanos, nanos, outcome, 0, "", "");
    }

    /** Converts this call for the checker, with the index at which the log has it unless its answer named one. */
    Operation operation(long applied) {
        return new Operation(
                node,
                isRead() ? MachineModel.READ : MachineModel.ASK,
                "",
                Operation.json(isRead() ? null : input),
                Operation.json(isAnswered() ? output : null),
                callNanos,
                returnNanos,
                status,
                index > 0 || !isAnswered() ? index : applied);
    }
}
