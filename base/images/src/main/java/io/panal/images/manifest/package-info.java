/// Models the parts of an image: descriptors, manifests and indexes of OCI and of Docker's schema 2.
///
/// **Invariant:** a manifest keeps the original bytes, and is never serialized again from parsed fields.
@NullMarked
package io.panal.images.manifest;

import org.jspecify.annotations.NullMarked;
