/// Small values as Docker and Go write them: durations, sizes, booleans, image names and words.
///
/// **Invariant:** all modules read and write such a value here, so a text means the same everywhere. A caller adds
/// only its own error message.
@NullMarked
package io.panal.core.text;

import org.jspecify.annotations.NullMarked;
