/// Implements Go's text templates, for the Docker client's `--format` and for placeholders in task specs.
///
/// **Invariant:** converts a template and data to text; reads nothing else, and calls only this package's
/// functions and the functions that the caller supplies.
@NullMarked
package io.panal.api.template;

import org.jspecify.annotations.NullMarked;
