package io.murmuration.bootstrap.admin;

import java.util.Optional;

/** Decides what becomes of an admin request on a group whose members and leader a sharded service manages. */
final class PlacementGuard {
    private PlacementGuard() {}

    /**
     * Returns a note for the operator, if the placement will react to the action.
     *
     * @param action one of {@link GroupActions#ALL}
     * @throws ApiException if the placement would undo the action, or could not recover from it
     */
    static Optional<String> check(String service, String group, String action) {
        String owned = "Group " + group + " belongs to the sharded service " + service;
        return switch (action) {
            case "members/add", "members/remove", "members/set" ->
                throw ApiException.declined(owned + ", which chooses its members. Nothing was changed. To add a node,"
                        + " start the service on it; to remove one, run \"murmuration drain --node NAME\".");
            case "delete" ->
                throw ApiException.declined(owned + ", which cannot work without it and would not create it again."
                        + " Nothing was changed.");
            case "transfer" -> Optional.of(owned + ", which may move the leadership again to balance its nodes.");
            case "erase" -> Optional.of(owned + ", which refills the replica if this node is still a voter.");
            default -> Optional.empty();
        };
    }
}
