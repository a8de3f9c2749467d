/// How this host reaches servers outside its swarm: through which proxy, trusting which authorities, and with
/// which client certificates. Registries, downloads, git, apt and restic all get this from here.
///
/// **Invariant:** only the host's files decide whom to trust, never Java's own store; no message contains a
/// proxy's password.
@NullMarked
package io.panal.images.outside;

import org.jspecify.annotations.NullMarked;
