/// Routes for containers, their streams and processes, and volumes.
///
/// **Invariant:** only converts requests and answers; `node/host` and the module `containers` do the work.
@NullMarked
package io.panal.node.engine.containers;

import org.jspecify.annotations.NullMarked;
