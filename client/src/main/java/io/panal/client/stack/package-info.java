/// Edits and removes whole stacks. Start at [StackEditing].
///
/// **Invariant:** what belongs to a stack is what carries its label; nothing else is looked at or removed.
@NullMarked
package io.panal.client.stack;

import org.jspecify.annotations.NullMarked;
