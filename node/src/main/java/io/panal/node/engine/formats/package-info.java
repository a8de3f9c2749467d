/// The formats that several groups of routes read and write: JSON, times, filters, progress, logs, archives, errors.
///
/// **Invariant:** knows no path.
@NullMarked
package io.panal.node.engine.formats;

import org.jspecify.annotations.NullMarked;
