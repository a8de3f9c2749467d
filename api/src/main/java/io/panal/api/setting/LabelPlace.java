package io.panal.api.setting;

/// The kind of object that a label is set on.
public enum LabelPlace {
    /// The label is set on a service, not on the service's containers.
    SERVICE("a service (`deploy.labels`, or `docker service create --label`)"),
    /// The label is set on a service's volume mount.
    VOLUME("a service's volume (`labels` in the top-level `volumes`, or `--mount volume-label=`)"),
    SECRET("a secret"),
    CONFIG("a config"),
    /// The label is set on the swarm's spec, as a cluster-wide setting.
    SWARM("the swarm"),
    /// Any object whose labels Panal does not interpret: containers, networks, nodes, images, and volumes outside
    /// services.
    OTHER("");

    /// A phrase for error messages on where and how to set such a label.
    private final String directions;

    LabelPlace(String directions) {
        this.directions = directions;
    }

    /// Returns a phrase on where and how to set a label, which completes the error message "give it to ...".
    public String directions() {
        return directions;
    }
}
