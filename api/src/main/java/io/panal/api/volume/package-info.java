/// The names and paths of volumes' data that clients and daemons both need.
///
/// **Invariant:** a client derives the same repository and password as the leader.
@NullMarked
package io.panal.api.volume;

import org.jspecify.annotations.NullMarked;
