package io.murmuration.core.snapshot;

/** Performs the effects of {@link Snapshots}: one method for each {@link Effect}. */
public interface Port {
    void encode(Effect.Encode effect);

    void decode(Effect.Decode effect);

    void save(Effect.Save effect);

    void load(Effect.Load effect);

    default void importChunk(Effect.Import effect) {
        throw withoutTables();
    }

    default void finishImport(Effect.FinishImport effect) {
        throw withoutTables();
    }

    default void exportChunk(Effect.Export effect) {
        throw withoutTables();
    }

    private RuntimeException withoutTables() {
        return new UnsupportedOperationException(getClass().getName() + " has no table of entities.");
    }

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
