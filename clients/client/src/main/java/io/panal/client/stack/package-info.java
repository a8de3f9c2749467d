/// Edits and removes whole stacks. Start at [StackEditing].
///
/// **Invariant:** an object belongs to a stack exactly if the object has the stack's label; no other object is
/// read or removed.
@NullMarked
package io.panal.client.stack;

import org.jspecify.annotations.NullMarked;
