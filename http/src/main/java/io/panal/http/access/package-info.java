/// The gate before the Engine API, the port for users, and the audit log.
///
/// **Invariant:** no request of a user reaches an endpoint before a leader has confirmed the user's rights.
@NullMarked
package io.panal.http.access;

import org.jspecify.annotations.NullMarked;
