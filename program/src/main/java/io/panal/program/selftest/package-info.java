/// Implements `panal selftest`, which proves that a server can run Panal, on a temporary swarm of two nodes.
///
/// **Invariant:** the nodes share no network, process, mount or cgroup with the server's own daemon, and a
/// supervisor removes the nodes however the command ends.
@NullMarked
package io.panal.program.selftest;

import org.jspecify.annotations.NullMarked;
