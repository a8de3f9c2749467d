/// Provides the building blocks that define an `io.panal.*` label: value type, placement and access rights. The
/// table of labels is `core/model/Label`.
///
/// **Invariant:** a string is parsed only by the label's [ValueType], which explains any rejection.
@NullMarked
package io.panal.core.setting;

import org.jspecify.annotations.NullMarked;
