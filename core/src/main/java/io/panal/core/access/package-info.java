/// Decides what a user may ask, see and deploy.
///
/// **Invariant:** what no list here allows is refused: a route, a field of a spec, and a label of Panal.
@NullMarked
package io.panal.core.access;

import org.jspecify.annotations.NullMarked;
