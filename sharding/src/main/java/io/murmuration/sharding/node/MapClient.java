package io.murmuration.sharding.node;

import io.murmuration.machine.Command;

/** Sends commands to the placement group. */
interface MapClient {
    /** Blocks until the reply. If it throws, the command may still be applied later. */
    <R> R ask(Command<R> command);
}
