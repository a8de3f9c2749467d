/// Monitors this host's disks and CPUs for faults and shortages that affect containers.
///
/// **Invariant:** a check changes no user's file, and waits only briefly for a disk.
@NullMarked
package io.panal.containers.watch;

import org.jspecify.annotations.NullMarked;
