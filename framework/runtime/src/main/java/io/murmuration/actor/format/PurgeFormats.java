package io.murmuration.actor.format;

import io.murmuration.core.model.MachineRpc.PurgeReport;
import io.murmuration.core.model.MachineRpc.PurgeWanted;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.admin.Holders;
import java.util.List;

/** The binary formats of the messages of a purge. */
final class PurgeFormats {
    private PurgeFormats() {}

    static List<Format<? extends Rpc>> messages() {
        return List.of(
                Format.first(
                        "mp",
                        PurgeWanted.class,
                        (out, wanted) -> {
                            out.uuid(wanted.purge());
                            out.flag(wanted.journal());
                            out.number(wanted.index());
                            out.number(wanted.floor());
                        },
                        in -> new PurgeWanted(in.uuid(), in.flag(), in.number(), in.number())),
                Format.first(
                        "mq",
                        PurgeReport.class,
                        PurgeFormats::write,
                        in -> new PurgeReport(
                                in.uuid(),
                                in.flag(),
                                in.text(),
                                in.flag(),
                                in.number(),
                                in.list(ModelFormat::peer),
                                holders(in))));
    }

    private static void write(BinaryOutput out, PurgeReport report) {
        out.uuid(report.purge());
        out.flag(report.journal());
        out.text(report.activity());
        out.flag(report.failed());
        out.number(report.applied());
        out.list(report.members(), ModelFormat::write);
        Holders holders = report.holders();
        out.number(holders.events());
        out.signed(holders.eventAgeMillis());
        out.number(holders.keys());
        out.signed(holders.keyAgeMillis());
        out.number(holders.replies());
        out.number(holders.timers());
        out.number(holders.effects());
        out.flag(holders.plugins());
    }

    private static Holders holders(BinaryInput in) {
        return new Holders(
                in.number(), in.signed(), in.number(), in.signed(), in.number(), in.number(), in.number(), in.flag());
    }
}
