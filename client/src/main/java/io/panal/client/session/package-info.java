/// What the command line and the dashboard's server give to the work that they share. Start at [ClientSession].
///
/// **Invariant:** knows no flags and no commands.
@NullMarked
package io.panal.client.session;

import org.jspecify.annotations.NullMarked;
