/// Configures this host's connections to servers outside the swarm: HTTP proxies, trusted CAs and client
/// certificates. Registry clients, downloads, git, apt and restic all use these settings.
///
/// **Invariant:** only the host's certificate files decide which CAs are trusted, never Java's own trust store; no
/// message contains a proxy's password.
@NullMarked
package io.panal.images.outside;

import org.jspecify.annotations.NullMarked;
