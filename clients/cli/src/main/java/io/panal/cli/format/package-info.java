/// Formats the API's values for display: names, states, images, ports, times, inspections.
///
/// **Invariant:** only converts values to text, and queries the daemon only for names.
@NullMarked
package io.panal.cli.format;

import org.jspecify.annotations.NullMarked;
