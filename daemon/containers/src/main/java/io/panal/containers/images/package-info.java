/// Copies this host's images between registries, archives and containerd's store. Start at [LocalImages].
///
/// **Invariant:** an image is named only when complete and unpacked.
@NullMarked
package io.panal.containers.images;

import org.jspecify.annotations.NullMarked;
