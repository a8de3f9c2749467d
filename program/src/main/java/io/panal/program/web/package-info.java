/// Implements `panal dashboard`, and `panal play` with the subcommands.
///
/// **Invariant:** each subcommand works without a running server, on the files in the playground's directory.
@NullMarked
package io.panal.program.web;

import org.jspecify.annotations.NullMarked;
