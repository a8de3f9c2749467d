/// Displays the progress of swarm operations, such as a service update, as the docker client does.
///
/// **Invariant:** this package only reads; the operation continues when the user stops watching.
@NullMarked
package io.panal.client.progress;

import org.jspecify.annotations.NullMarked;
