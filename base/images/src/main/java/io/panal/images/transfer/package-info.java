/// Pulls and pushes whole images between registries and content stores, with docker's progress output.
///
/// **Invariant:** content is committed only after the digest has been verified.
@NullMarked
package io.panal.images.transfer;

import org.jspecify.annotations.NullMarked;
