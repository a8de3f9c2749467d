/// Manages the playground's sessions: time-limited groups of machines on a private network, created from
/// templates.
///
/// **Invariant:** a session's directory contains the session's whole state, so any process can resume the session.
@NullMarked
package io.panal.web.play;

import org.jspecify.annotations.NullMarked;
