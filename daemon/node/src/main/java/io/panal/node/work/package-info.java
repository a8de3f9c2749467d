/// Executes the agent's effects on this host: prepares, starts, stops and removes tasks. Start at
/// [TaskExecutor#perform].
///
/// **Invariant:** nothing here decides which tasks should run.
@NullMarked
package io.panal.node.work;

import org.jspecify.annotations.NullMarked;
