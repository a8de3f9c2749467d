/// Runs commands and installs Panal on servers that are reached by SSH.
///
/// **Invariant:** a single idempotent script makes all changes on a server.
@NullMarked
package io.panal.machines.ssh;

import org.jspecify.annotations.NullMarked;
