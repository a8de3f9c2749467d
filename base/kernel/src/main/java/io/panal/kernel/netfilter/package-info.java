/// Reads and changes the kernel's packet filter: nf_tables, conntrack, and the tables of `iptables-legacy`. Start
/// reading at [Nftables], which collects changes to one table and commits the changes atomically.
///
/// **Invariant:** this package only encodes and decodes rules; the callers decide which rules exist.
@NullMarked
package io.panal.kernel.netfilter;

import org.jspecify.annotations.NullMarked;
