/// What a row of the table of settings is made of. The table itself is `core/model/Label`.
///
/// **Invariant:** a text becomes a value only through its [ValueType], which says why if it cannot.
@NullMarked
package io.panal.core.setting;

import org.jspecify.annotations.NullMarked;
