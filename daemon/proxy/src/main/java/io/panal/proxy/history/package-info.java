/// Keeps the requests that this node's proxy has served, for `panal route logs` and `panal route top`.
///
/// **Invariant:** each request belongs to the service that had its route then, and the files have a fixed size.
@NullMarked
package io.panal.proxy.history;

import org.jspecify.annotations.NullMarked;
