/// Finds the nodes that retain the logs of removed tasks, and reads those logs for a client. Start at [LogSearch].
///
/// **Invariant:** nothing here is persisted; a manager rebuilds the index by querying the nodes.
@NullMarked
package io.panal.manager.logs;

import org.jspecify.annotations.NullMarked;
