/// Deploys stacks: compares the wanted stack with the current one and changes what differs.
///
/// **Invariant:** steps are computed from what was read, before anything is changed; deploying twice changes nothing.
@NullMarked
package io.panal.client.deploy;

import org.jspecify.annotations.NullMarked;
