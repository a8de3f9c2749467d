/// Writes a container's OCI runtime specification, from which runc creates the process, mounts and limits. Start
/// at [RuntimeSpecification]. This package also mounts the volumes, images and shared namespaces of a container on
/// the host.
///
/// **Invariant:** a container gets only the privileges that its plan contains. Options that the host does not
/// support are rejected.
@NullMarked
package io.panal.containers.specification;

import org.jspecify.annotations.NullMarked;
