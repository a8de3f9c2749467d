/// Fenced services: which tasks need a lease, and which must wait for the end of another's.
///
/// **Invariant:** a task whose node enforces its fence has ended in the state only after it has ended on its host.
@NullMarked
package io.panal.core.fence;

import org.jspecify.annotations.NullMarked;
