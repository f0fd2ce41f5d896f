package io.murmuration.core.apply;

/**
 * A consumer of applied commands or states. It sends a request, receives one response, and requests again when it wants
 * more.
 */
@FunctionalInterface
public interface Watcher {
    /**
     * Delivers a response. The actor calls this on the Machine's thread, so it must only forward the response.
     *
     * @param number the request's number; a watcher that has since sent another request ignores this response
     */
    void told(long number, Told told);
}
