package io.murmuration.machine;

/**
 * A request that may change the state. A command is an immutable value, usually a record, that declares the type of its
 * reply. It must not hold an {@code ActorRef}, because it is written to the log and applied again when a node restarts.
 *
 * <p>Commands and replies are encoded by Pekko serialization. Records and sealed interfaces need no binding or
 * annotations: the {@code murmuration-cbor} serializer handles them.
 *
 * @param <R> the type of the reply
 */
public interface Command<R> {}
