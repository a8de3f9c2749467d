/// Formats the Engine API's values for display: ids, names, addresses and times.
///
/// **Invariant:** this package sends no request.
@NullMarked
package io.panal.client.text;

import org.jspecify.annotations.NullMarked;
