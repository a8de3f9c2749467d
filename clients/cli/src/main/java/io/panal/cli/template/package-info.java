/// Implements the Go templates of the docker client's `--format`.
///
/// **Invariant:** converts a template and data to text, and reads nothing else.
@NullMarked
package io.panal.cli.template;

import org.jspecify.annotations.NullMarked;
