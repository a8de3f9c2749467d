package io.panal.api.codec;

/// The behaviour that waits for upgraded nodes during a rolling upgrade. New fields of records have [Since] instead.
///
/// When [Release#OLDEST_SUPPORTED] reaches a feature's release, delete the feature with the code for nodes that lack
/// it.
public enum Feature {
    /// A node keeps the anonymous volumes of a service's only replica.
    ANONYMOUS_VOLUMES("0.5.0"),
    /// A manager reads compressed entries of the log.
    COMPRESSED_ENTRIES("0.5.0"),
    /// A leader sends a deployer's receiver only the problems of its stack.
    DEPLOYER_RECEIVERS("0.5.0"),
    /// A manager stores when a node has returned, to tell that it flaps.
    NODE_RETURNS("0.5.0"),
    /// A node starts a one-off container when its client has attached.
    ONE_OFF_JOBS("0.5.0"),
    /// A node runs an image that was promoted from another stack.
    PROMOTED_IMAGES("0.5.0"),
    /// A node spares the last proven snapshot when it deletes old ones.
    PROVEN_SNAPSHOTS("0.5.0"),
    /// A leader keeps the previous version of a service alive until a release has worked.
    RELEASE_FALLBACKS("0.5.0"),
    /// A manager relays a repository, and a worker needs no key of its server.
    REPOSITORY_RELAY("0.5.0"),
    /// A leader removes expired previews, and a proxy serves a message of maintenance.
    STACK_SETTINGS("0.5.0"),
    /// A manager stores what backs the volumes of each node.
    STORAGE_REPORTS("0.5.0"),
    /// A previous owner turns its copy of a volume into a standby.
    VOLUME_FALLBACKS("0.5.0"),
    /// A node sends its overlays' traffic through WireGuard.
    WIREGUARD("0.5.0");

    private final String release;

    Feature(String release) {
        this.release = release;
    }

    /// Returns the first release that has the feature.
    public String release() {
        return release;
    }

    /// Returns whether a release has the feature; false for an empty or malformed one.
    public boolean isIn(String version) {
        return !Release.isOlder(version, this.release);
    }
}
