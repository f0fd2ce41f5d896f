package io.murmuration.actor.format;

import io.murmuration.core.model.MachineRpc.HashReport;
import io.murmuration.core.model.MachineRpc.HashReport.Stage;
import io.murmuration.core.model.MachineRpc.HashWanted;
import io.murmuration.core.model.Rpc;
import java.util.List;

/** The binary formats of the messages that compare states. They need no feature level: see {@link HashWanted#probe}. */
final class HashFormats {
    /** A stage is written as its position in this list, so new ones go at the end. */
    private static final List<Stage> STAGES = List.of(
            Stage.FORWARDED,
            Stage.NO_STATE,
            Stage.BEHIND,
            Stage.PASSED,
            Stage.HASHING,
            Stage.MUTABLE,
            Stage.HASHED,
            Stage.FAILED);

    private HashFormats() {}

    static List<Format<? extends Rpc>> messages() {
        return List.of(
                Format.first(
                        "mw",
                        HashWanted.class,
                        (out, wanted) -> {
                            out.uuid(wanted.comparison());
                            out.number(wanted.attempt());
                            out.number(wanted.index());
                            out.flag(wanted.pause());
                            out.number(wanted.leaseMillis());
                        },
                        in -> new HashWanted(in.uuid(), in.number(), in.number(), in.flag(), in.number())),
                Format.first(
                        "mr",
                        HashReport.class,
                        (out, report) -> {
                            out.uuid(report.comparison());
                            out.number(report.attempt());
                            out.octet(STAGES.indexOf(report.stage()));
                            out.text(report.detail());
                            out.number(report.applied());
                            out.list(report.members(), BinaryOutput::text);
                        },
                        in -> new HashReport(
                                in.uuid(),
                                in.number(),
                                stage(in),
                                in.text(),
                                in.number(),
                                in.list(BinaryInput::text))));
    }

    private static Stage stage(BinaryInput in) {
        int code = in.octet();
        if (code >= STAGES.size()) {
            throw new MalformedException("Hash stage " + code + " is unknown.");
        }
        return STAGES.get(code);
    }
}
