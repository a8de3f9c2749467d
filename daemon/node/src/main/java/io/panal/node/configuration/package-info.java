/// Parses the daemon's settings, from dockerd's flags and from `daemon.json`. Start at [Configuration]; [Keys]
/// lists all settings.
///
/// **Invariant:** parsing and validating have no side effects; the daemon applies the values.
@NullMarked
package io.panal.node.configuration;

import org.jspecify.annotations.NullMarked;
