/// Defines the records that describe containers: the plan (configuration) of a new container, and the state of an
/// existing container. Start at [ContainerPlan] and [Container].
///
/// **Invariant:** this package calls neither containerd nor the runtime.
@NullMarked
package io.panal.containers.plan;

import org.jspecify.annotations.NullMarked;
