/// Builds local machines from this host's kernel objects: an OCI bundle, namespaces, cgroups, a bridge and NAT.
///
/// **Invariant:** the name of every kernel object identifies the storage and the machine, so that the object can
/// be found after a crash.
@NullMarked
package io.panal.machines.host;

import org.jspecify.annotations.NullMarked;
