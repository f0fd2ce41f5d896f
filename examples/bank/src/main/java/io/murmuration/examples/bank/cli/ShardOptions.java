package io.murmuration.examples.bank.cli;

import io.murmuration.examples.bank.ledger.ShardLedger;
import io.murmuration.sharding.ShardedGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Selects a sharded bank. */
final class ShardOptions {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec command;

    private int count;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "Spreads the accounts over N groups of three replicas. N is the same on all nodes, and is"
                    + " fixed for a data directory. Default: one group on all nodes.")
    void set(int shards) {
        if (shards < 1 || shards > ShardedGroup.SHARDS_MAX) {
            throw new ParameterException(
                    command.commandLine(), "--shards must be from 1 to " + ShardedGroup.SHARDS_MAX + ".");
        }
        count = shards;
    }

    /** Returns the number of shards, or 0 for an unsharded bank. */
    int count() {
        return count;
    }

    void requireEnough(int nodes, String option) {
        if (count > 0 && nodes < ShardLedger.REPLICAS) {
            throw new ParameterException(
                    command.commandLine(),
                    "A sharded bank needs at least " + ShardLedger.REPLICAS + " nodes; give more with " + option + ".");
        }
    }
}
