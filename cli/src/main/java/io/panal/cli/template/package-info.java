/// The templates of the docker client's `--format`.
///
/// **Invariant:** converts template and data to text, and reads nothing else.
@NullMarked
package io.panal.cli.template;

import org.jspecify.annotations.NullMarked;
