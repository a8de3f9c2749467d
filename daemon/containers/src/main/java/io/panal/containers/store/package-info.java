/// Runs containerd and stores images there. Start at [ImageStore] for images, and at [ContainerdProcess] for the
/// process.
///
/// **Invariant:** an image gets a name only when all of its content is in containerd.
@NullMarked
package io.panal.containers.store;

import org.jspecify.annotations.NullMarked;
