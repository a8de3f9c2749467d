/// Hands volumes over between a Docker and a Panal on one server.
///
/// **Invariant:** The files change sides in one `rename`, which replaces at most an empty directory. So they are
/// whole on exactly one side at every moment.
@NullMarked
package io.panal.volumes.docker;

import org.jspecify.annotations.NullMarked;
