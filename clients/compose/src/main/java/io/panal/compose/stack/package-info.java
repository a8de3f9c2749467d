/// Plans the services, networks, configs and secrets that a swarm must create for a compose project. Start at
/// [Stacks#plan].
///
/// **Invariant:** each key is either reflected in the plan, or reported to the user with a line number. No IO:
/// files are read through [io.panal.compose.reading.FileSource].
@NullMarked
package io.panal.compose.stack;

import org.jspecify.annotations.NullMarked;
