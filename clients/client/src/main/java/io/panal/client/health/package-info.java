/// Reads the list of problems that a Panal daemon reports.
///
/// **Invariant:** only presents that list, and defines no health rules.
@NullMarked
package io.panal.client.health;

import org.jspecify.annotations.NullMarked;
