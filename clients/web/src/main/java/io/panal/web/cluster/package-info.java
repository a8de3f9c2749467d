/// Reads, watches and changes a cluster on behalf of the dashboard page.
///
/// **Invariant:** uses only the Engine API, and so works with Docker's swarms too.
@NullMarked
package io.panal.web.cluster;

import org.jspecify.annotations.NullMarked;
