package io.murmuration.actor;

/** Why a replica has stopped. */
public enum StopReason {
    SHUTDOWN,
    /** It starts again at once: reseeded, halted or with other settings. */
    RESTART,
    FAILURE,
    /** Its state differs from its group's. It stays down until it is reseeded. */
    DIVERGENCE,
    DELETION
}
