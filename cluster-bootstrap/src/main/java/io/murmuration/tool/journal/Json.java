package io.murmuration.tool.journal;

import static io.murmuration.bootstrap.admin.json.AdminJson.tree;
import static io.murmuration.tool.cli.Output.object;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.AdminJson;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.BallotCast;
import io.murmuration.core.model.StoreRecord.Base;
import io.murmuration.core.model.StoreRecord.Founded;
import io.murmuration.core.model.StoreRecord.PrefixDropped;
import io.murmuration.core.model.StoreRecord.Prepared;
import io.murmuration.core.model.StoreRecord.SnapshotInstalled;
import io.murmuration.persistence.JournalInspection.SegmentFile;
import io.murmuration.persistence.JournalInspection.TornTail;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;

/** Formats inspection results as JSON. Later versions may add keys, but never change the meaning of one. */
final class Json {
    private Json() {}

    static ObjectNode inspected(FolderFacts facts) {
        ObjectNode all = begun(facts);
        all.set("segments", array(facts.segments(), Json::of));
        all.set("persistenceIds", array(facts.streams(), AdminJson::tree));
        all.set("groups", array(facts.replicas(), Json::of));
        all.set("snapshots", array(facts.snapshots(), Json::of));
        return ended(all, facts);
    }

    static ObjectNode verified(FolderFacts facts) {
        ObjectNode all = begun(facts);
        ObjectNode totals = all.putObject("totals");
        totals.put("segments", facts.segments().size());
        totals.put("records", facts.records());
        totals.put("persistenceIds", facts.streams().size());
        totals.put("groups", facts.replicas().size());
        totals.put("entries", facts.entries());
        totals.put("snapshots", facts.snapshots().size());
        totals.put("bytes", facts.bytes());
        return ended(all, facts);
    }

    private static ObjectNode begun(FolderFacts facts) {
        ObjectNode all = object();
        all.put("folder", facts.folder().toString());
        all.put("node", facts.node());
        all.put("ok", facts.damages().isEmpty());
        return all;
    }

    private static ObjectNode ended(ObjectNode all, FolderFacts facts) {
        TornTail torn = facts.tornTail();
        if (torn != null) {
            all.set("tornTail", tree(torn));
        }
        all.set("damages", array(facts.damages(), AdminJson::tree));
        ArrayNode lost = all.putArray("lost");
        for (FolderFacts.LostPart part : facts.lost()) {
            ObjectNode each = lost.addObject().setAll(tree(part.lost()));
            if (part.replica() != null && part.indices() != null) {
                each.put("group", part.replica().name().group());
                each.put("node", part.replica().name().node());
                long logBegins = part.replica().base().index() + 1;
                each.put("firstIndex", Math.max(logBegins, part.indices().from()));
                if (part.indices().to() != Long.MAX_VALUE) {
                    each.put("lastIndex", part.indices().to());
                }
            }
        }
        return all;
    }

    private static ObjectNode of(SegmentFile segment) {
        return tree(segment).put("use", segment.use().name().toLowerCase(Locale.ROOT));
    }

    private static ObjectNode of(ReplicaFacts replica) {
        ObjectNode each = object().put("group", replica.name().group())
                .put("node", replica.name().node())
                .put("persistenceId", replica.persistenceId());
        each.put("id", Objects.toString(replica.id(), null));
        each.put("incarnation", Objects.toString(replica.incarnation(), null));
        each.set("ballot", tree(replica.ballot()));
        each.set("base", tree(replica.base()));
        each.set("last", tree(replica.last()));
        each.set("terms", array(replica.log(), AdminJson::tree));
        each.set("members", of(replica.members()));
        if (replica.wrong() != null) {
            each.put("wrong", replica.wrong());
        }
        return each;
    }

    private static ObjectNode of(FolderFacts.SnapshotFacts snapshot) {
        ObjectNode each = object().put("file", snapshot.entry().file())
                .put("persistenceId", snapshot.entry().persistenceId())
                .put("group", snapshot.group())
                .put("index", snapshot.entry().sequenceNr());
        EntryId last = snapshot.last();
        if (last != null) {
            each.put("term", last.term());
        }
        StoredTable table = snapshot.table();
        if (table != null) {
            each.put("entities", table.prefix().rows());
            each.put(
                    "entitiesIn",
                    Objects.toString(table.source(), snapshot.entry().file()));
        }
        return each.put("timeMillis", snapshot.entry().timestampMillis())
                .put("bytes", snapshot.entry().bytes())
                .put("intact", snapshot.entry().intact());
    }

    static ObjectNode of(Members members) {
        ObjectNode each = object();
        each.set("voters", array(members.voters(), AdminJson::tree));
        each.set("outgoing", array(members.outgoing(), AdminJson::tree));
        each.set("learners", array(members.learners(), AdminJson::tree));
        if (members.featureLevel() != FeatureLevel.BASE) {
            each.put("featureLevel", members.featureLevel());
        }
        if (members.machineVersion() != 0) {
            each.put("machineVersion", members.machineVersion());
        }
        return each;
    }

    /** Adds the fields of a record without entries. */
    static void put(ObjectNode line, StoreRecord record) {
        if (record instanceof BallotCast cast) {
            line.put("type", "ballot").set("ballot", tree(cast.ballot()));
        } else if (record instanceof Prepared prepared) {
            line.put("type", "prepared")
                    .put("incarnation", prepared.incarnation().toString());
        } else if (record instanceof Founded founded) {
            line.put("type", "founded").put("id", founded.group().toString()).set("members", of(founded.members()));
        } else if (record instanceof PrefixDropped dropped) {
            put(line.put("type", "base"), dropped.base());
        } else if (record instanceof SnapshotInstalled installed) {
            put(line.put("type", "snapshot"), installed.base());
            EntryId kept = installed.kept();
            line.set("kept", kept == null ? null : tree(kept));
        } else if (record instanceof StoreRecord.CommitNoted noted) {
            line.put("type", "commit").put("index", noted.index());
        } else if (record instanceof StoreRecord.ResultsNoted noted) {
            line.put("type", "results").put("firstIndex", noted.first()).put("index", noted.last());
        } else if (record instanceof StoreRecord.StateNoted noted) {
            line.put("type", "state").put("index", noted.index());
            if (noted.isOfDivergence()) {
                line.put("divergedAt", noted.hash());
            }
        } else if (record instanceof StoreRecord.LineageNoted noted) {
            line.put("type", "lineage").put("terms", noted.lineage().epochs().size());
        } else if (record instanceof StoreRecord.PinNoted pin) {
            line.put("type", "pin").put("index", pin.equals(StoreRecord.PinNoted.NONE) ? null : pin.index());
        } else if (record instanceof StoreRecord.HaltSet set) {
            line.put("type", "halt")
                    .put("reason", set.halt() == null ? null : set.halt().toString());
        } else if (record instanceof StoreRecord.Restored restored) {
            line.put("type", "restored").set("last", tree(restored.point().last()));
            restored.point().nodes().forEach(line.putArray("nodes")::add);
            restored.point().predecessors().groups().stream()
                    .map(UUID::toString)
                    .forEach(line.putArray("predecessors")::add);
        } else if (record instanceof StoreRecord.Erased erased) {
            line.put("type", "tombstone").put("id", erased.group().toString()).put("deleted", erased.deleted());
        }
    }

    private static void put(ObjectNode line, Base base) {
        line.set("last", tree(base.last()));
        line.set("members", of(base.members()));
        line.set("ballot", tree(base.ballot()));
    }

    private static <T> ArrayNode array(Collection<T> values, Function<T, ObjectNode> form) {
        List<ObjectNode> nodes = values.stream().map(form).toList();
        return JsonNodeFactory.instance.arrayNode().addAll(nodes);
    }
}
