package io.murmuration.testkit.sim.model;

import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import org.jspecify.annotations.Nullable;

/** A simulated client's command or read, or an operator's admin request, with its outcome. Not thread-safe. */
public final class SimCall {
    /** The outcome, as the client sees it. */
    public enum Status {
        OPEN,
        OK,
        /** The call had no effect and never will. */
        FAILED,
        /** The call may have taken effect, or may still do so. */
        UNKNOWN
    }

    public final long number;
    public final int caller;
    public final String node;
    /** Null for a read. */
    public final @Nullable Command<?> command;

    /** The admin request, or null for a command or read. */
    public final @Nullable AdminRequest adminRequest;

    public final boolean local;
    public final long calledAt;
    public final long timeoutNanos;
    /** The highest index known to be committed when the call began. The call must not see an older state. */
    public final long floor;

    public Status status = Status.OPEN;
    public long endedAt;
    /** The index at which the command took effect, or of the state that was read. */
    public long index;
    /** The client's result: a reply, a rejection reason, a state or an error message. */
    public @Nullable Object answer;
    /** The index at which a fold applied the command, or 0 if none has. */
    public long foldedAt;

    /** The command's idempotency key, or null. Set before the call is submitted. */
    public @Nullable String key;

    /** The authenticated name under which the command is sent, or null. */
    public @Nullable String name;

    /** The query of a read, or null if it returns the whole state. */
    public @Nullable Query<?> query;

    /** Whether the answer is that of an earlier call with the same key. */
    public boolean deduplicated;

    /** The value of a typed rejection, or null. */
    public @Nullable Object rejection;

    /** What its stage failed with, or null. */
    public @Nullable Throwable failure;

    public SimCall(
            long number,
            int caller,
            String node,
            @Nullable Command<?> command,
            boolean local,
            long calledAt,
            long timeoutNanos,
            long floor) {
        this(number, caller, node, command, null, local, calledAt, timeoutNanos, floor);
    }

    public SimCall(long number, String node, AdminRequest adminRequest, long calledAt, long timeoutNanos) {
        this(number, (int) number, node, null, adminRequest, false, calledAt, timeoutNanos, 0);
    }

    private SimCall(
            long number,
            int caller,
            String node,
            @Nullable Command<?> command,
            @Nullable AdminRequest adminRequest,
            boolean local,
            long calledAt,
            long timeoutNanos,
            long floor) {
        this.adminRequest = adminRequest;
        this.number = number;
        this.caller = caller;
        this.node = node;
        this.command = command;
        this.local = local;
        this.calledAt = calledAt;
        this.timeoutNanos = timeoutNanos;
        this.floor = floor;
    }

    @Override
    public String toString() {
        if (adminRequest != null) {
            return "admin request " + number + " " + adminRequest;
        }
        String what = command != null ? command.toString() : local ? "local read" : "read";
        return "call " + number + " " + what + (key == null ? "" : " with the key " + key);
    }
}
