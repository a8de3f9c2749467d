/// `panal address`: addresses that move between nodes.
///
/// **Invariant:** the daemon judges an address; these commands only show its words.
@NullMarked
package io.panal.cli.address;

import org.jspecify.annotations.NullMarked;
