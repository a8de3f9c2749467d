/// Models the leader's decisions, and the decision history that the managers keep. Start at [Decision].
///
/// **Invariant:** a decision concerns a node, service, volume or address, never a single task.
@NullMarked
package io.panal.core.decision;

import org.jspecify.annotations.NullMarked;
