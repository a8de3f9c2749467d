/// Keeps memory and processes of this host back from its containers.
///
/// **Invariant:** only the limits of the containers' common group are written, never those of a container.
@NullMarked
package io.panal.containers.reserve;

import org.jspecify.annotations.NullMarked;
