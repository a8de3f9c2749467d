/// Implements a registry server according to the OCI distribution specification 1.1, which stores everything in
/// one directory.
///
/// **Invariant:** content becomes visible only when the content is complete, verified and durably on disk.
@NullMarked
package io.panal.images.registry;

import org.jspecify.annotations.NullMarked;
