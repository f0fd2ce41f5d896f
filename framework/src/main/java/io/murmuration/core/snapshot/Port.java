package io.murmuration.core.snapshot;

/** Performs the effects of {@link Snapshots}: one method for each {@link Effect}. */
public interface Port {
    /** Encodes a snapshot in the background. */
    void encode(Effect.Encode effect);

    /** Decodes a snapshot in the background. */
    void decode(Effect.Decode effect);

    /** Saves a snapshot durably. */
    void save(Effect.Save effect);

    /** Reads a snapshot from the store. */
    void load(Effect.Load effect);

    /**
     * Deletes older snapshots from the store.
     *
     * @param effect the lowest index to keep
     */
    void deleteBelow(Effect.DeleteBelow effect);

    /**
     * Sends to another node's Snapshots.
     *
     * @param effect the message and its destination
     */
    void send(Effect.Send effect);

    /** Asks Machine for a snapshot. */
    void takeNow(Effect.TakeNow effect);

    /**
     * Tells Machine that its snapshot is finished.
     *
     * @param effect the index and the outcome
     */
    void takeEnded(Effect.TakeEnded effect);

    /**
     * Tells Log that it may compact.
     *
     * @param effect the durable snapshot
     */
    void compact(Effect.Compact effect);

    /** Tells Log and Machine that a snapshot can no longer be read. */
    void lost(Effect.Lost effect);

    /** Passes a downloaded snapshot to Log. */
    void install(Effect.Install effect);

    /** Tells Log that a follower is downloading a snapshot. */
    void pulled(Effect.Pulled effect);

    /** Logs a warning. */
    void warn(Effect.Warn effect);
}
