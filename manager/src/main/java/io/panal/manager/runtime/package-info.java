/// This node as a manager: its copy of the state, its place in the log, and its port for other nodes. Start at
/// [ManagerRole].
///
/// **Invariant:** carries out what core's manager decides; changes the state only through the log.
@NullMarked
package io.panal.manager.runtime;

import org.jspecify.annotations.NullMarked;
