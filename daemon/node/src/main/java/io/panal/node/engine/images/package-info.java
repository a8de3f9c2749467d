/// Serves the Engine API's routes for images and registries.
///
/// **Invariant:** the API shows one image for each image configuration, however many names and manifests refer to
/// that configuration.
@NullMarked
package io.panal.node.engine.images;

import org.jspecify.annotations.NullMarked;
