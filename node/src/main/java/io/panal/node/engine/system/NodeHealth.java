package io.panal.node.engine.system;

import io.panal.containers.lifecycle.Containers;
import io.panal.node.swarm.Swarm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Checks that this node works.
public record NodeHealth(Containers containers, Swarm swarm, Path dataRoot) {
    /// Free space that the swarm's log needs.
    static final long FREE_MEBIBYTES_MIN = 48;

    /// Returns a sentence for each problem, for an operator; empty if there is none.
    List<String> troubles() {
        List<String> troubles = new ArrayList<>();
        if (!containers.isAnswering()) {
            troubles.add("containerd does not answer");
        }
        long free = dataRoot.toFile().getUsableSpace() >> 20;
        if (free < FREE_MEBIBYTES_MIN) {
            troubles.add("the disk of %s is full: %d MiB free".formatted(dataRoot, free));
        }
        String standing = swarm.membership().error();
        if (!standing.isEmpty()) {
            troubles.add(standing);
        }
        return troubles;
    }
}
