package io.panal.core.setting;

/// What a map of labels belongs to.
public enum LabelPlace {
    SERVICE("a service (`deploy.labels`, or `docker service create --label`)"),
    VOLUME("a service's volume (`labels` in the top-level `volumes`, or `--mount volume-label=`)"),
    SECRET("a secret"),
    CONFIG("a config"),
    SWARM("the swarm"),
    /// Containers, networks, nodes, images, and volumes outside services: Panal reads no label of these.
    OTHER("");

    private final String directions;

    LabelPlace(String directions) {
        this.directions = directions;
    }

    /// Continues "give it to ...".
    public String directions() {
        return directions;
    }
}
