/// Go's text templates, for the docker client's `--format` and for the values of tasks.
///
/// **Invariant:** converts template and data to text; reads nothing else and calls only the functions in this
/// package and those that it is given.
@NullMarked
package io.panal.core.template;

import org.jspecify.annotations.NullMarked;
