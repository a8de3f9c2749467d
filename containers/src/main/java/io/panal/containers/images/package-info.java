/// This host's images: copies them between registries, archives and containerd's store. Start at [LocalImages].
///
/// **Invariant:** an image gets its name only when it is complete and unpacked.
@NullMarked
package io.panal.containers.images;

import org.jspecify.annotations.NullMarked;
