/// Hands volumes over between Docker and Panal on the same server, which is called carrying.
///
/// **Invariant:** the files change sides in a single atomic `rename`, which replaces at most an empty directory.
/// So the files are complete on exactly one side at every moment.
@NullMarked
package io.panal.volumes.docker;

import org.jspecify.annotations.NullMarked;
