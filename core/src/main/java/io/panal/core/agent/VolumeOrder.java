package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeUse;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a node must do about a pinned volume. A node that gets no order about a volume leaves it as it is, so the
/// orders of a leader with an old state destroy nothing.
///
/// @param epoch the volume's present one
public record VolumeOrder(Id<Volume> volume, String name, Map<String, String> labels, long epoch, Role role) {
    public VolumeOrder {
        // Nodes make paths of it.
        if (!VolumeUse.isName(name)) {
            throw new IllegalArgumentException("no name for a volume: " + name);
        }
    }

    /// Unique among a node's orders, which are sorted by it.
    public String key() {
        return volume + (role instanceof Receive ? "+" : "");
    }

    /// The node's part.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface Role {}

    /// The node is the owner.
    ///
    /// @param arrival the transfer whose copy is the data; empty if the node creates it
    /// @param users the names of the services that mount the volume
    public record Own(
            Volume.State state, String arrival, List<String> users, Optional<Send> send, Optional<Backup> backup)
            implements Role {
        public Own {
            users = List.copyOf(users);
        }
    }

    /// Another node may fetch the volume.
    ///
    /// @param isLast whether nothing may use the volume any more
    public record Send(String transfer, Id<Node> to, boolean isLast) {}

    /// A backup to make.
    ///
    /// @param repository the secret's content, base 64; empty if the secret was removed
    public record Backup(String run, String repository) {}

    /// The node is the target of a transfer.
    ///
    /// @param images of the volume's services, to pull before they stop
    public record Receive(String transfer, Volume.Phase phase, Source source, List<TaskImage> images) implements Role {
        public Receive {
            images = List.copyOf(images);
        }
    }

    /// Where a copy comes from.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface Source {}

    /// @param address without port
    /// @param port the node's [Node#transferPort]
    public record FromNode(Id<Node> node, String address, int port) implements Source {}

    /// @param repository as in [Backup]
    /// @param volume the name under which it was saved
    /// @param snapshot its id, or `latest`
    public record FromBackup(String repository, String volume, String snapshot) implements Source {}

    /// The node was the owner. It keeps its copy unchanged until the new owner has confirmed its own.
    public record Hold() implements Role {}

    /// The node was the owner, and sets its copy aside.
    ///
    /// @param isMoved whether it may delete the copy later
    public record Release(boolean isMoved) implements Role {}
}
