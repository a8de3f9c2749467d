/// Measures the leader's turns by themselves: `bench/turn.sh` compiles and runs it.
///
/// **Invariant:** runs core's own code with given time, and no other part of Panal.
package io.panal.bench;
