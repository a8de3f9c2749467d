package io.panal.api.setting;

import io.panal.api.reason.LabelText;

/// The kind of object that a label is set on.
public enum LabelPlace {
    /// The label is set on a service, not on the service's containers.
    SERVICE(LabelText.PLACE_SERVICE.format()),
    /// The label is set on a service's volume mount.
    VOLUME(LabelText.PLACE_VOLUME.format()),
    SECRET(LabelText.PLACE_SECRET.format()),
    CONFIG(LabelText.PLACE_CONFIG.format()),
    /// The label is set on the swarm's spec, as a cluster-wide setting.
    SWARM(LabelText.PLACE_SWARM.format()),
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
