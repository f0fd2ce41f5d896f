package io.murmuration.tool;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.GroupDocuments.BackupTaken;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Completed;
import io.murmuration.bootstrap.admin.json.GroupDocuments.EffectItem;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupExplanation;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupMembers;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.bootstrap.admin.json.GroupDocuments.PendingPage;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Reseeded;
import io.murmuration.bootstrap.admin.json.GroupDocuments.SnapshotTaken;
import io.murmuration.bootstrap.admin.json.GroupDocuments.TimerItem;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Transferred;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Verified;
import io.murmuration.bootstrap.admin.json.GroupDocuments.ViewTiming;
import io.murmuration.bootstrap.admin.json.NodeDocuments.Drained;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeHealth;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeList;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeName;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.FeedList;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.Paused;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.Resumed;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServiceList;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServicePlacement;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Knows the record that the tool reads from each route, and completes the responses of scripted nodes. */
final class AdminResponses {
    static final ObjectMapper JSON = new ObjectMapper();

    private AdminResponses() {}

    /** The record of a path below {@code /murmuration/}, and then its type argument. Empty for an unknown route. */
    static List<Class<?>> typeOf(String path) {
        return switch (path.replaceFirst("/[^/]+", "/*").replaceFirst("/(members|timers|effects|backup)/.+", "/$1/*")) {
            case "groups" -> List.of(NodeHealth.class, GroupStatus.class);
            case "explain" -> List.of(NodeHealth.class, GroupExplanation.class);
            case "nodes" -> List.of(NodeList.class);
            case "drain" -> List.of(Drained.class);
            case "undrain" -> List.of(NodeName.class);
            case "groups/*" -> List.of(GroupStatus.class);
            case "groups/*/explain" -> List.of(GroupExplanation.class);
            case "groups/*/view" -> List.of(ViewTiming.class);
            case "groups/*/timers" -> List.of(PendingPage.class, TimerItem.class);
            case "groups/*/effects" -> List.of(PendingPage.class, EffectItem.class);
            case "groups/*/members/*" -> List.of(GroupMembers.class);
            case "groups/*/backup" -> List.of(BackupTaken.class);
            case "groups/*/reseed" -> List.of(Reseeded.class);
            case "groups/*/snapshot" -> List.of(SnapshotTaken.class);
            case "groups/*/transfer" -> List.of(Transferred.class);
            case "groups/*/verify" -> List.of(Verified.class);
            case "groups/*/backup/*", "groups/*/timers/*", "groups/*/effects/*" -> List.of(Completed.class);
            case "groups/*/delete", "groups/*/dismiss", "groups/*/erase" -> List.of(Completed.class);
            case "services" -> List.of(ServiceList.class);
            case "services/*" -> List.of(ServicePlacement.class);
            case "services/*/pause" -> List.of(Paused.class);
            case "services/*/resume" -> List.of(Resumed.class);
            case "feeds" -> List.of(FeedList.class);
            default -> List.of();
        };
    }

    /** Adds empty values for the required fields that a test leaves out. Returns other text as it is. */
    static String complete(String path, String text) {
        List<Class<?>> type = typeOf(path);
        try {
            return type.isEmpty()
                    ? text
                    : complete(JSON.readTree(text), type.get(0), type.get(type.size() - 1))
                            .toString();
        } catch (IOException notJson) {
            return text;
        }
    }

    private static JsonNode complete(JsonNode json, Type type, Class<?> argument) {
        if (type instanceof TypeVariable<?>) {
            complete(json, argument, argument);
        } else if (type instanceof ParameterizedType list) {
            json.forEach(item -> complete(item, list.getActualTypeArguments()[0], argument));
        } else if (type instanceof Class<?> record && record.isRecord() && json instanceof ObjectNode object) {
            for (RecordComponent field : record.getRecordComponents()) {
                if (!field.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
                    object.putIfAbsent(field.getName(), JSON.valueToTree(empty(field.getType())));
                }
                complete(object.path(field.getName()), field.getGenericType(), argument);
            }
        }
        return json;
    }

    private static Object empty(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "String" -> "";
            case "UUID" -> new UUID(0, 0);
            case "boolean" -> false;
            case "List" -> List.of();
            case "Map" -> Map.of();
            default -> 0;
        };
    }
}
