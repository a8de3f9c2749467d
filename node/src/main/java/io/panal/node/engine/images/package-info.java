/// Routes for images and registries.
///
/// **Invariant:** shows one image for each configuration, whatever names and manifests refer to it.
@NullMarked
package io.panal.node.engine.images;

import org.jspecify.annotations.NullMarked;
