/// The reasons that Panal gives to its users: a [Reason] is a [ReasonKind] with values. The enums named `…Text` are
/// the tables of kinds, one for each subject.
///
/// **Invariant:** a kind's sentence is written once for each language, in its table. Only [StoredSentences] finds
/// the kind of a sentence again.
@NullMarked
package io.panal.api.reason;

import org.jspecify.annotations.NullMarked;
