/// Serves the API routes for containers, container streams and processes, and volumes.
///
/// **Invariant:** only converts requests and responses; `node/host` and the module `containers` do the work.
@NullMarked
package io.panal.node.engine.containers;

import org.jspecify.annotations.NullMarked;
