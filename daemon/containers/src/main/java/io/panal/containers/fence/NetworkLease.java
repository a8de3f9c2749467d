package io.panal.containers.fence;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Prevents split brain by blocking a task's network traffic when the task's lease from the leader expires. An
/// nf_tables table in the task's network namespace passes packets only until the elements of a set time out.
final class NetworkLease implements Closeable {
    /// The name of the nftables table that cuts a task's network when the lease from the leader expires.
    private static final String TABLE = "panal_fence";
    /// The name of the nftables set with expiring elements. Traffic passes only while the elements exist.
    private static final String SET = "lease";
    /// The nftables set elements, one for IPv4 and one for IPv6, that let a task's packets pass until the task's
    /// lease expires.
    private static final List<Nftables.Element> FAMILIES = List.of(
            Nftables.Element.of(new byte[] {Expression.FAMILY_IPV4}),
            Nftables.Element.of(new byte[] {Expression.FAMILY_IPV6}));

    /// The netfilter socket in the task's network namespace.
    private final Netlink netlink;

    NetworkLease(NetworkNamespace namespace) throws IOException {
        netlink = Netlink.netfilter(namespace);
    }

    /// Allows the task's traffic for the given time from now, and creates the table if missing.
    void renew(Duration left) throws IOException {
        try {
            newTransaction().refill(SET, FAMILIES, left).commit(netlink);
        } catch (KernelException missing) {
            missing.rethrowUnless(KernelException.ENOENT);
            Nftables table = newTransaction().recreateTable().expiringSet(SET, Nftables.Type.FAMILY);
            addFilterChain(table, Nftables.Hook.INPUT, Expression.incoming(true, "lo"));
            addFilterChain(table, Nftables.Hook.POSTROUTING, Expression.outgoing(true, "lo"));
            table.refill(SET, FAMILIES, left).commit(netlink);
        }
    }

    /// Adds an nftables chain that isolates a task once the leader's permission to run has expired. The chain then
    /// drops all but loopback traffic.
    private static void addFilterChain(Nftables table, Nftables.Hook hook, Expression[] isLocal) {
        String chain = "at_" + hook.name().toLowerCase(Locale.ROOT);
        table.chain(chain, "filter", hook, 0)
                .rule(
                        chain,
                        Expression.load(Expression.Meta.FAMILY, Expression.FIRST),
                        Expression.isInSet(SET, Expression.FIRST),
                        Expression.accept())
                .rule(chain, Expression.all(isLocal, Expression.group(Expression.accept())))
                .rule(chain, Expression.drop());
    }

    /// Stops cutting off the task's network when the task's lease from the leader expires. Removes the nftables
    /// table that enforces the lease.
    void lift() throws IOException {
        newTransaction().removeTable().commit(netlink);
    }

    /// Begins an atomic change of the nftables table that cuts off the task's network.
    private static Nftables newTransaction() {
        return new Nftables(Nftables.Family.INET, TABLE);
    }

    /// Closes the netlink socket. The nf_tables rules remain, and still cut the task's network when the lease
    /// expires.
    @Override
    public void close() throws IOException {
        netlink.close();
    }
}
