/// Implements `panal address`, which manages IP addresses that fail over between nodes.
///
/// **Invariant:** the daemon evaluates the state of an address; these commands only print the daemon's messages.
@NullMarked
package io.panal.cli.address;

import org.jspecify.annotations.NullMarked;
