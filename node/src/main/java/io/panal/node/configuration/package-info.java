/// Reads the daemon's settings: dockerd's flags and its file `daemon.json`. Start at [Configuration]; [Keys] lists
/// all settings.
///
/// **Invariant:** reading and checking values changes nothing; the daemon applies them.
@NullMarked
package io.panal.node.configuration;

import org.jspecify.annotations.NullMarked;
