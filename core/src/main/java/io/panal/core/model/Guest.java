package io.panal.core.model;

/// A container that a user started with `docker run` on a network of the swarm, with its addresses there.
///
/// The object exists until its node reports that the container is gone.
///
/// @param id chosen by the container's node
/// @param container the node's id for the container; node, container and network together identify the lease
/// @param attachment its addresses and names; its own name comes first
public record Guest(Id<Guest> id, Meta meta, Id<Node> node, String container, Task.Attachment attachment)
        implements Stored<Guest> {
    public static Guest create(Id<Guest> id, Id<Node> node, String container, Task.Attachment attachment) {
        return new Guest(id, Meta.UNSTAMPED, node, container, attachment);
    }

    public Id<Network> network() {
        return attachment.network();
    }

    @Override
    public Guest withMeta(Meta stamp) {
        return new Guest(id, stamp, node, container, attachment);
    }
}
