/// Defines the environment of the client code that the command line and the dashboard's server share: daemon
/// connection, output streams and clock. Start at [ClientSession].
///
/// **Invariant:** this package depends on no flags and no commands.
@NullMarked
package io.panal.client.session;

import org.jspecify.annotations.NullMarked;
