/// Reads and writes images in directories, in the format of the OCI image layout specification 1.1.
///
/// **Invariant:** the name of a file in `blobs` is the digest of the file's content; the index is written last.
@NullMarked
package io.panal.images.layout;

import org.jspecify.annotations.NullMarked;
