/// Routes for builds: the classic builder, and what BuildKit's protocol needs of the engine.
///
/// **Invariant:** both builders run their commands in the same way.
@NullMarked
package io.panal.node.engine.build;

import org.jspecify.annotations.NullMarked;
