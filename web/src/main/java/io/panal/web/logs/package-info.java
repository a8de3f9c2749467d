/// The logs of services and tasks, as the page reads them.
///
/// **Invariant:** output is never held beyond a fixed size, and an answer that lacks lines says so.
@NullMarked
package io.panal.web.logs;

import org.jspecify.annotations.NullMarked;
