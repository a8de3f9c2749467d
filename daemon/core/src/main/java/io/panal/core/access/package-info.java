/// Authorizes users: decides which requests a user may send, which objects are visible, and which specs may be
/// deployed.
///
/// **Invariant:** every route, spec field and Panal label is denied unless an allowlist here contains it.
@NullMarked
package io.panal.core.access;

import org.jspecify.annotations.NullMarked;
