/// Writes small files that survive a crash or power failure of the host. Start reading at [DurableFile].
///
/// **Invariant:** a file has either the old or the new content, never a part; the content is fsynced before the
/// rename, and the directory afterwards. The file mode is 0600.
@NullMarked
package io.panal.kernel.disk;

import org.jspecify.annotations.NullMarked;
