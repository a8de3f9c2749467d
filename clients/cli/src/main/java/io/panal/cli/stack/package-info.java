/// Implements `panal stack`, for services, networks, secrets and configs that a label groups into a stack.
///
/// **Invariant:** a stack consists of exactly the objects with the stack's label; no other object is examined or
/// removed.
@NullMarked
package io.panal.cli.stack;

import org.jspecify.annotations.NullMarked;
