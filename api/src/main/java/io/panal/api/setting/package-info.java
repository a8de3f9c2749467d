/// Provides the building blocks that define an `io.panal.*` label: value type, placement and access rights. The
/// table of labels is `api/model/Label`.
///
/// **Invariant:** a string is parsed only by the label's [ValueType], which explains any rejection.
@NullMarked
package io.panal.api.setting;

import org.jspecify.annotations.NullMarked;
