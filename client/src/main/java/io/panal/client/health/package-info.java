/// Reads the list of problems that a daemon of Panal gives.
///
/// **Invariant:** it shows that list, and has no rules of its own.
@NullMarked
package io.panal.client.health;

import org.jspecify.annotations.NullMarked;
