package io.panal.core.setting;

/// The kind of object that a label is set on.
public enum LabelPlace {
    SERVICE("a service (`deploy.labels`, or `docker service create --label`)"),
    VOLUME("a service's volume (`labels` in the top-level `volumes`, or `--mount volume-label=`)"),
    SECRET("a secret"),
    CONFIG("a config"),
    SWARM("the swarm"),
    /// Any object whose labels Panal does not interpret: containers, networks, nodes, images, and volumes outside
    /// services.
    OTHER("");

    private final String directions;

    LabelPlace(String directions) {
        this.directions = directions;
    }

    /// Returns a phrase on where and how to set a label, which completes the error message "give it to ...".
    public String directions() {
        return directions;
    }
}
