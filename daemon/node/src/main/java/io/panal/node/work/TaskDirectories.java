package io.panal.node.work;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import java.nio.file.Path;
import java.util.function.Supplier;

/// The node's ID, description and runtime directory, which are needed to prepare tasks.
///
/// @param run a directory in memory, for files that need not survive a reboot
public record TaskDirectories(Id<Node> node, Supplier<Node.Description> description, Path run) {}
