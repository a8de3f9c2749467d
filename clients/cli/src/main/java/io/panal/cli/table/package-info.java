/// Renders lists in the docker client's formats: as a table, or with a template per row.
///
/// **Invariant:** only converts rows to text; prints nothing and does not use a daemon.
@NullMarked
package io.panal.cli.table;

import org.jspecify.annotations.NullMarked;
