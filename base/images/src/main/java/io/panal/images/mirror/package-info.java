/// Implements a mirror of the public registry (Docker Hub), which can also build substitutes for some images.
///
/// **Invariant:** when the public registry responds, the registry's images take precedence over built images.
@NullMarked
package io.panal.images.mirror;

import org.jspecify.annotations.NullMarked;
