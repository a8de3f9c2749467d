/// Creates and manages the hosts on which nodes run: network namespaces, virtual machines, and servers reached by
/// SSH.
///
/// **Invariant:** this module only installs and starts the daemon in a machine, and never changes a swarm.
@NullMarked
package io.panal.machines;

import org.jspecify.annotations.NullMarked;
