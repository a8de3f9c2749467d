/// Generates and rotates the keys of encrypted overlay networks. Start at [NetworkKeys].
///
/// **Invariant:** every key is derived from the 256 random bits that the leader receives at the start of a term,
/// and from nothing predictable such as names or times.
@NullMarked
package io.panal.core.manager.keys;

import org.jspecify.annotations.NullMarked;
