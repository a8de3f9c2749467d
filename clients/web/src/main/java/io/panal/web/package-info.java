/// Serves the web page: a playground with machines on this host, and a dashboard for any swarm.
///
/// **Invariant:** changes clusters only through the Engine API, and machines only through `machines`.
@NullMarked
package io.panal.web;

import org.jspecify.annotations.NullMarked;
