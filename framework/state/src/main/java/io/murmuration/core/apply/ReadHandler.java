package io.murmuration.core.apply;

/** Computes the result of one query or read function, on the Machine's thread. */
@FunctionalInterface
public interface ReadHandler {
    Object answer(ReadContext context);
}
