/// Builds images from Debian's packages, for hosts without access to a public registry.
///
/// **Invariant:** an image contains the software that the image's name promises, and the labels name the package
/// and version; it has no program that the public image of that name lacks; the same packages give the same bytes.
@NullMarked
package io.panal.images.debian;

import org.jspecify.annotations.NullMarked;
