package io.panal.core.manager.mounts;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A change that does harm if certain nodes have files in a location.
sealed interface MountRisk permits LeftData, SplitVolume, JoinedVolume {
    /// Returns the question for the nodes.
    DataProbe probe();

    /// Returns the nodes to ask.
    List<Node> nodes();

    /// Returns the objection to the change; empty if the change does no harm.
    ///
    /// @param contents what the nodes have reported; lacks the nodes that have not responded
    Optional<Objection> assess(Map<Id<Node>, Volume.Content> contents);
}
