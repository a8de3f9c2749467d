/// Reads and writes tar archives as streams, for image layers and for files copied to and from containers.
///
/// **Invariant:** this package does not use the file system, and does not validate the names in an archive:
/// callers must treat the names as untrusted.
@NullMarked
package io.panal.images.archive;

import org.jspecify.annotations.NullMarked;
