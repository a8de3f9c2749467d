/// Stores machines in a directory, with file locks and atomically written files.
///
/// **Invariant:** starts no process and uses no kernel object except locks; touches only files in the storage
/// directory.
@NullMarked
package io.panal.machines.store;

import org.jspecify.annotations.NullMarked;
