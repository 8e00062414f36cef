package io.holdfast.life;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Interprets a response of {@code GET /api/v1/cluster}. */
record ClusterReport(JsonNode json) {

    String standing(String node) {
        return find(json.path("nodes"), "node", node).path("standing").asString("");
    }

    /** The peer id and the addresses under which the cluster knows the node. */
    List<String> identity(String node) {
        var row = find(json.path("nodes"), "node", node);
        return Stream.of("peer", "address", "client")
                .map(field -> row.path(field).asString(""))
                .toList();
    }

    List<String> members(String group) {
        return group(group).path("nodes").valueStream().map(JsonNode::asString).toList();
    }

    String leader() {
        return group(Deployment.COORDINATION).path("leader").asString("");
    }

    int toleratedNodes() {
        return json.at("/survives/nodes").asInt(0);
    }

    boolean leadsDataGroup(String node) {
        return Deployment.DATA_GROUPS.stream()
                .anyMatch(group -> group(group).path("leader").asString("").equals(node));
    }

    /** The groups that must serve without these nodes. Without the coordination group, none has to. */
    List<String> groupsSurviving(Set<String> impaired) {
        var groups = Deployment.GROUPS.stream()
                .filter(group ->
                        2 * members(group).stream().filter(impaired::contains).count()
                                < members(group).size())
                .toList();
        return groups.contains(Deployment.COORDINATION) ? groups : List.of();
    }

    private boolean needsOperator() {
        return !json.path("quarantined").isEmpty()
                || json.findValuesAsString("verdict").contains("DISPUTED");
    }

    /**
     * Lists the differences from a stable cluster with the model's members, whose intact replicas all match. An
     * abandoned node cannot receive replicas, so groups then need only a majority without it.
     */
    List<String> deviations(ClusterModel model, ClusterReport baseline) {
        var deviations = new ArrayList<String>();
        boolean canRebalance = model.abandoned.isEmpty();
        for (var node : model.intactNodes()) {
            if (!Set.of("VOTER", "DATA", "EDGE", "SPARE").contains(standing(node))) {
                deviations.add(node + " is " + standing(node));
            }
        }
        for (var name : Deployment.GROUPS) {
            var members = members(name);
            int size =
                    Math.min(model.storageNodes().size(), name.equals(Deployment.COORDINATION) ? model.votersMax() : 3);
            boolean hasEnoughMembers = canRebalance
                    ? members.size() == size
                    : groupsSurviving(model.abandoned).contains(name);
            if (!hasEnoughMembers || !model.nodes().containsAll(members)) {
                deviations.add(name + " has the members " + members);
            }
            for (var node : members) {
                var verdict = find(group(name).path("replicas"), "node", node)
                        .path("verdict")
                        .asString("");
                if (size > 1 && !model.faults.containsKey(node) && !verdict.equals("MATCHING")) {
                    deviations.add("%s on %s is %s".formatted(name, node, verdict));
                }
            }
        }
        if ((canRebalance && json.at("/rebalancing/remaining").asInt(0) > 0) || needsOperator()) {
            deviations.add("unfinished: " + json.path("rebalancing") + json.path("quarantined"));
        }
        if (model.faults.isEmpty() && json.at("/survives/warnings").toString().contains("does not count")) {
            deviations.add(json.path("survives").toString());
        }
        for (var count : List.of("/survives/nodes", "/survives/zones")) {
            if (model.faults.isEmpty()
                    && json.at(count).asInt(-1) < baseline.json.at(count).asInt(0)) {
                deviations.add("%s was %s: %s".formatted(count, baseline.json.at(count), json.path("survives")));
            }
        }
        return deviations;
    }

    private JsonNode group(String name) {
        return find(json.path("groups"), "group", name);
    }

    private static JsonNode find(JsonNode array, String field, String value) {
        return array.valueStream()
                .filter(item -> item.path(field).asString("").equals(value))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }
}
