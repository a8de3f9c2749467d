/// Parses compose files and the environment into one project, with each key in the long syntax. Start at
/// [Projects#read].
///
/// 1. [FileSelection] selects the files.
/// 2. [YamlDocuments] converts YAML to trees.
/// 3. [Substitution] interpolates variables.
/// 4. [LongFormConverter] validates every key and converts the value to the long syntax.
/// 5. [ExtendsResolver] merges extended services; [ProjectLoader] and [TreeOverlay] merge included files and
///    earlier files.
/// 6. [Normalization], [ServiceFiles] and [ImpliedParts] add defaults and implied values.
/// 7. [ReferenceChecks], [DependencyCycleCheck] and [ConsistencyChecks] validate the whole project.
///
/// **Invariant:** no IO: all files are read through [io.panal.compose.reading.FileSource].
@NullMarked
package io.panal.compose.reading;

import org.jspecify.annotations.NullMarked;
