/// Assigns a node to each task, or explains why no node is suitable. Start at [Scheduler].
///
/// **Invariant:** the same tasks and nodes always lead to the same choice.
@NullMarked
package io.panal.core.manager.scheduler;

import org.jspecify.annotations.NullMarked;
