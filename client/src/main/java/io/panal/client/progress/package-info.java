/// Shows the swarm's progress like the docker client.
///
/// **Invariant:** only reads; the operation continues when the user stops watching.
@NullMarked
package io.panal.client.progress;

import org.jspecify.annotations.NullMarked;
