/// Implements the playground's lessons: parses courses in Killercoda's format, runs the scripts and verifies the
/// steps.
///
/// **Invariant:** this package reads only files in the course directories, and accesses machines only through
/// [MachineShell].
@NullMarked
package io.panal.web.lesson;

import org.jspecify.annotations.NullMarked;
