/// Deploys stacks by reconciling: compares the desired stack with the current stack, and applies only the
/// differences. Start at [StackDeployment].
///
/// 1. [TargetStack] converts the plan of a compose project to request bodies of the Engine API.
/// 2. [StackChanges] has [CurrentStack] read the stack's existing objects. [FileVersions] selects a secret or
///    config version for each file, and [ImagePinning] resolves image digests.
/// 3. [Changes] compares the specs, normalized by [CanonicalSpec], and lists the required [DeploymentStep]s.
/// 4. [PreflightChecks], [VolumeNotes] and [HostBindingChecks] find errors and warnings before anything is
///    changed. For `stack diff`, [Preview] prints the steps and the flow ends here.
/// 5. [StackDeployment] creates networks, secrets and configs, removes pruned services, writes the services in the
///    order of [ServiceOrder], and finally removes unused objects. Each request yields an [StepOutcome].
/// 6. After a transient error or a conflict (see [FailureKind]), the next pass starts again at step 2.
/// 7. [Rollout] waits until all tasks run and the monitoring periods have passed.
///
/// In the opposite direction, [RunningStack] and [ProjectWriter] export running services as a compose project.
///
/// **Invariant:** the steps are computed from the state that was read, before anything is changed. Deploying is
/// idempotent.
@NullMarked
package io.panal.client.deploy;

import org.jspecify.annotations.NullMarked;
