/// Reads compose files and the environment, and returns one project with each key in its long form. Start at
/// [Projects#read].
///
/// The steps and their classes: select the files (`Selection`); convert YAML to trees (`YamlDocuments`); replace
/// variables (`Substitution`); check every key and convert it to its long form (`LongFormConverter`); merge
/// extended services (`Extending`), included files and earlier files (`Models`, `TreeOverlay`); add defaults and
/// implied values (`Normalization`, `ServiceFiles`, `ImpliedParts`); and check the whole project
/// (`ReferenceChecks`, `Circles`, `Contradictions`).
///
/// **Invariant:** no IO: [io.panal.compose.reading.FileSource] reads files.
@NullMarked
package io.panal.compose.reading;

import org.jspecify.annotations.NullMarked;
