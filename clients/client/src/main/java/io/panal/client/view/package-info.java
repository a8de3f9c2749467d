/// Names the fields of the API's objects. A view wraps the parsed JSON, because binding it to records would add
/// 300 ms to each command, and would drop the fields that only Docker or a newer manager has.
///
/// **Invariant:** a missing field reads as an empty text, zero, false or an empty list.
@NullMarked
package io.panal.client.view;

import org.jspecify.annotations.NullMarked;
