/// Serves image builds: the classic builder's routes, and the engine services that BuildKit's protocol needs.
///
/// **Invariant:** both builders run build commands in the same way.
@NullMarked
package io.panal.node.engine.build;

import org.jspecify.annotations.NullMarked;
