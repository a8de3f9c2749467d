/// Creates the base disk image of virtual machines, and controls the hypervisors that run the machines.
///
/// **Invariant:** a machine's folder is enough to find the machine's process and files.
@NullMarked
package io.panal.machines.virtual;

import org.jspecify.annotations.NullMarked;
