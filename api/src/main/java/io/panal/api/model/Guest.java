package io.panal.api.model;

/// The attachment of a standalone container (`docker run`) to a swarm network, with the container's addresses
/// there.
///
/// The object exists until the node reports that the container is gone.
///
/// @param id the id chosen by the container's node
/// @param container the node's id for the container; node, container and network together identify the address
///     lease
/// @param attachment the container's addresses and DNS names, with the container's own name first
public record Guest(Id<Guest> id, Meta meta, Id<Node> node, String container, Task.Attachment attachment)
        implements Stored<Guest> {
    /// Creates a standalone container's network attachment, which is not stored yet.
    public static Guest create(Id<Guest> id, Id<Node> node, String container, Task.Attachment attachment) {
        return new Guest(id, Meta.UNSTAMPED, node, container, attachment);
    }

    /// Returns the id of the swarm network to which the container is attached.
    public Id<Network> network() {
        return attachment.network();
    }

    @Override
    public Guest withMeta(Meta stamp) {
        return new Guest(id, stamp, node, container, attachment);
    }
}
