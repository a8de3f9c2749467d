/// The images of this node's tasks, and who uses an image. Start at [TaskImages].
///
/// **Invariant:** tasks that need one image at the same time cause one pull.
@NullMarked
package io.panal.node.images;

import org.jspecify.annotations.NullMarked;
