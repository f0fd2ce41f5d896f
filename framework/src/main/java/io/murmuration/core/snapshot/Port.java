package io.murmuration.core.snapshot;

/** Performs the effects of {@link Snapshots}: one method for each {@link Effect}. */
public interface Port {
    void encode(Effect.Encode effect);

    void decode(Effect.Decode effect);

    void save(Effect.Save effect);

    void load(Effect.Load effect);

    void deleteBelow(Effect.DeleteBelow effect);

    void send(Effect.Send effect);

    void takeNow(Effect.TakeNow effect);

    void takeEnded(Effect.TakeEnded effect);

    void compact(Effect.Compact effect);

    void lost(Effect.Lost effect);

    void install(Effect.Install effect);

    void pulled(Effect.Pulled effect);

    void warn(Effect.Warn effect);
}
