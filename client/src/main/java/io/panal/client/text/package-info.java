/// Writes the API's values for people: ids, names, addresses and times.
///
/// **Invariant:** sends no request.
@NullMarked
package io.panal.client.text;

import org.jspecify.annotations.NullMarked;
