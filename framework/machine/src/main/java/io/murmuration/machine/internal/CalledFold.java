package io.murmuration.machine.internal;

/**
 * A called fold that has emitted effects. They belong to its entity, and have the ids of its step.
 *
 * @param entity the key of its entity's cell
 * @param step its {@code Meta#step}
 * @param effects how many it has emitted. They precede those of the folds that end later
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record CalledFold(byte[] entity, int step, int effects) {}
