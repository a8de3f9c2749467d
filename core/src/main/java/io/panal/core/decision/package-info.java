/// The leader's decisions, and the history that the managers keep of them. Start at [Decision].
///
/// **Invariant:** a decision is about one node, service, volume or address, never about one task.
@NullMarked
package io.panal.core.decision;

import org.jspecify.annotations.NullMarked;
