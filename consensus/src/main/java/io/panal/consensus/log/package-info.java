/// The replicated log, built on Apache Ratis. Start at [Consensus]; [RatisStateMachine] applies the entries.
///
/// **Invariant:** outside this package the only type of Ratis is the builder of the shared port's server; this
/// package does not know what an entry means.
@NullMarked
package io.panal.consensus.log;

import org.jspecify.annotations.NullMarked;
