/// Parses and formats small values as Docker and Go do: durations, sizes, booleans, image names and shell words.
///
/// **Invariant:** all modules parse and format such values here, so a string has the same meaning everywhere. A
/// caller adds only the error message.
@NullMarked
package io.panal.api.text;

import org.jspecify.annotations.NullMarked;
