/// Autoscales services: adjusts the replica count to the load.
///
/// **Invariant:** the count stays within the policy's limits, and decreases only with complete information: this
/// leader has observed the service long enough, every node is reporting, and no update is unfinished.
@NullMarked
package io.panal.core.manager.scaler;

import org.jspecify.annotations.NullMarked;
