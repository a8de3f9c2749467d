/// Creates, starts, stops and removes the containers of this host through containerd. Start at [Containers];
/// [ContainerLife] decides what happens to one container, and [Lifecycle] does it.
///
/// **Invariant:** containerd and the container's own directory contain all state that matters. A daemon that dies
/// at any moment finds its containers again, and no container stops because the daemon does.
@NullMarked
package io.panal.containers.lifecycle;

import org.jspecify.annotations.NullMarked;
