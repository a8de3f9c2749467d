/// Provides the images of this node's tasks, and finds the containers that use an image. Start at [TaskImages].
///
/// **Invariant:** tasks that need the same image at the same time cause a single pull.
@NullMarked
package io.panal.node.images;

import org.jspecify.annotations.NullMarked;
