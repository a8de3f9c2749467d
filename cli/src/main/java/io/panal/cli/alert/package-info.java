/// The commands behind `alert`.
///
/// **Invariant:** a receiver's address is never printed.
@NullMarked
package io.panal.cli.alert;

import org.jspecify.annotations.NullMarked;
