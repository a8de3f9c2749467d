/// Lets a worker's restic use one volume's repository without the server's key. A [Gateway] on the worker asks a
/// manager, whose [S3Relay] signs each request, or whose [SftpRelay] passes each packet on.
///
/// **Invariant:** the key stays on the managers, and they use it only below the path that a running job's permit
/// names.
@NullMarked
package io.panal.volumes.relay;

import org.jspecify.annotations.NullMarked;
