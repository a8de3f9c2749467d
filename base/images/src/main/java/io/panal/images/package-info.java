/// Handles OCI images: references, manifests, layers, the registry client and the registry server.
///
/// **Invariant:** content always matches its digest; this module has no notion of services, tasks or containers.
@NullMarked
package io.panal.images;

import org.jspecify.annotations.NullMarked;
