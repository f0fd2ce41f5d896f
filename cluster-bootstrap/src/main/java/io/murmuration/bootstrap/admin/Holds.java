package io.murmuration.bootstrap.admin;

import io.murmuration.GroupClient;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.HeldShard;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.HoldChanged;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import io.murmuration.core.model.Payload;
import io.murmuration.data.HoldAccess;
import io.murmuration.data.HoldChange;
import io.murmuration.machine.internal.HeldWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The routes that hold and release the timers, effects and projections of a group or service. */
final class Holds {
    private static final int SHARDS_SHOWN_MAX = 3;

    private Holds() {}

    static Operations.Work change(GroupClient store, boolean holds, RequestBody body) {
        HoldAccess access = (HoldAccess) store;
        if (Objects.requireNonNull(access.machine()).initial() instanceof HeldWork.Exempt) {
            throw ApiException.badRequest(store.group() + " has only the framework's own work. Name its service.");
        }
        Set<HeldWork> work = workIn(body.allowing("work"));
        List<HoldChange> shards = HoldChange.start(access, holds, work, body.timeout(), HoldChange.TICK);
        return Operations.Work.of(
                ReplicaSurvey.<HoldChange.Result>all(Documents.map(shards, HoldChange::result))
                        .thenApply(results -> document(store.group(), results)),
                () -> progress(shards));
    }

    private static Set<HeldWork> workIn(RequestBody body) {
        try {
            Set<HeldWork> work = body.has("work") ? HeldWork.parse(body.text("work")) : HeldWork.ALL;
            if (!work.isEmpty()) {
                return work;
            }
        } catch (IllegalArgumentException unknown) {
            // The message below names the field instead of the setting.
        }
        throw ApiException.badRequest(
                "\"work\" must list any of timers, effects and projections, separated by commas. Leave it out"
                        + " for all.");
    }

    private static String progress(List<HoldChange> shards) {
        return shards.stream()
                .map(HoldChange::progress)
                .filter(each -> !each.running().isEmpty())
                .limit(SHARDS_SHOWN_MAX)
                .map(each ->
                        "Shard " + each.shard() + " waits for " + each.running().get(0) + ".")
                .collect(Collectors.joining(" "));
    }

    private static HoldChanged document(String name, List<HoldChange.Result> results) {
        Map<String, List<String>> settings = new TreeMap<>();
        List<HeldShard> shards = new ArrayList<>();
        for (HoldChange.Result each : results) {
            HoldAccess.Reading status = each.status();
            Payload.HoldReport report = status == null ? null : status.report();
            if (report != null && report.setting() != 0) {
                settings.put(report.leader(), words(HeldWork.ofBits(report.setting())));
            }
            Throwable failure = each.failure();
            String error = failure == null ? null : ApiException.messageOf(failure);
            shards.add(new HeldShard(
                    each.shard(),
                    status == null ? 0 : status.index(),
                    status == null ? List.of() : words(status.held()),
                    each.running(),
                    error));
        }
        return new HoldChanged(name, results.stream().allMatch(HoldChange.Result::isComplete), shards, settings);
    }

    static List<String> words(Set<HeldWork> work) {
        return work.stream().sorted().map(HeldWork::word).toList();
    }
}
