/// Implements `panal swarm`, which creates, joins, leaves and changes the swarm.
///
/// **Invariant:** a command changes the swarm by reading the whole spec, and sending that spec back with the
/// requested changes.
@NullMarked
package io.panal.cli.swarm;

import org.jspecify.annotations.NullMarked;
