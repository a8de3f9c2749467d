/// Parses and represents the names of images: references and digests.
///
/// **Invariant:** all names are valid; this package does no input or output.
@NullMarked
package io.panal.images.reference;

import org.jspecify.annotations.NullMarked;
