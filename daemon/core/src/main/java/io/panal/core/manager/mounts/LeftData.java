package io.panal.core.manager.mounts;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.api.reason.DataText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Files that a service has, and would no longer find.
///
/// @param subject the words for the service or stack, such as `service shop_db`
/// @param files the words for the files, such as `volume shop_data`
/// @param change what happens to the files; continues a sentence about them
/// @param names see [Objection#names]
record LeftData(
        String subject,
        String files,
        String change,
        String remedy,
        List<String> names,
        DataProbe probe,
        Holders holders)
        implements MountRisk {
    /// The nodes that may have the files.
    ///
    /// @param presumed the nodes that count as having files if they do not respond
    record Holders(List<Node> nodes, Set<Id<Node>> presumed) {
        /// Returns the same nodes, of which only a response counts.
        Holders withoutPresumption() {
            return new Holders(nodes, Set.of());
        }

        /// Returns the nodes that have files, or are presumed to.
        List<Node> withFiles(Map<Id<Node>, Volume.Content> contents) {
            return nodes.stream()
                    .filter(node -> contents.containsKey(node.id())
                            ? List.of(Volume.Content.FILLED, Volume.Content.SHARED)
                                    .contains(contents.get(node.id()))
                            : presumed.contains(node.id()))
                    .toList();
        }
    }

    @Override
    public List<Node> nodes() {
        return holders.nodes();
    }

    @Override
    public Optional<Objection> assess(Map<Id<Node>, Volume.Content> contents) {
        return describe(DataText.WOULD_LEAVE_DATA, contents).map(cause -> new Objection(cause, remedy, names));
    }

    /// Returns the sentence about the files that stay behind; empty if no node has any.
    Optional<String> describe(DataText sentence, Map<Id<Node>, Volume.Content> contents) {
        List<Node> filled = holders.withFiles(contents);
        return filled.isEmpty()
                ? Optional.empty()
                : Optional.of(sentence.format(subject, files, DataNodes.summarize(filled), change));
    }
}
