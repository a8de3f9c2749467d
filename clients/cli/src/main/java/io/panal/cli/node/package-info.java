/// Implements `panal node`, which lists and changes the swarm's nodes.
///
/// **Invariant:** a command changes a node by reading the whole spec, and sending that spec back with the
/// requested changes.
@NullMarked
package io.panal.cli.node;

import org.jspecify.annotations.NullMarked;
