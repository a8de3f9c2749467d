/// Authenticates, authorizes and audits requests to the Engine API, and serves the TLS port for users. Start
/// reading at [Gate].
///
/// **Invariant:** no request of a user reaches an endpoint before a leader has confirmed the user's rights.
@NullMarked
package io.panal.gate;

import org.jspecify.annotations.NullMarked;
