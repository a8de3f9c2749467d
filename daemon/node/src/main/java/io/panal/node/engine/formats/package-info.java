/// Parses and writes the formats that several groups of Engine API routes share: JSON, times, filters, progress,
/// logs, archives and errors.
///
/// **Invariant:** no class here depends on a request's URL path.
@NullMarked
package io.panal.node.engine.formats;

import org.jspecify.annotations.NullMarked;
