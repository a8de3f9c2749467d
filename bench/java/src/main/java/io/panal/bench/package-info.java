/// Benchmarks the leader's turns, the passes of the reconciliation loop, in isolation. `bench/turn.sh` compiles
/// and runs this package.
///
/// **Invariant:** the benchmarks run core's real code with simulated time, and no other part of Panal.
package io.panal.bench;
