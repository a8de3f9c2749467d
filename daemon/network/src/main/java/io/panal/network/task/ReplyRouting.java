package io.panal.network.task;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.host32;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;

/// The mechanism that sends a task's replies back to the node through which the connection arrived.
/// [ConnectionMarks] marks the replies with the last four bytes of that node's MAC.
public enum ReplyRouting {
    /// Copies the packet mark into the destination MAC with a rule. Requires the nf_tables egress hook (Linux
    /// 5.16).
    HOOK,
    /// Uses a policy routing rule and a route for each node in every task. The fallback for kernels without the
    /// egress hook.
    ROUTES;

    /// The nftables table whose egress rule sends a task's replies to the node where the connection arrived.
    static final TableCheck.Table TABLE_ID = new TableCheck.Table(Nftables.Family.NETDEV, "panal_mesh");

    /// Selects how this kernel routes a task's replies back to the node through which the connection arrived.
    /// Tests for the best supported mechanism in a temporary network namespace.
    public static ReplyRouting ofThisKernel() throws IOException {
        return NetworkNamespace.inTemporary(() -> {
            try (Netlink netfilter = Netlink.netfilterHere()) {
                addHook(netfilter, "lo");
                return HOOK;
            } catch (KernelException unsupported) {
                return ROUTES;
            }
        });
    }

    /// Adds the nftables egress rule that sends a task's replies to the node through which the connection arrived.
    /// The rule copies the packet mark, which identifies that node, into the last four bytes of the destination
    /// MAC.
    static void addHook(Netlink netfilter, String device) throws IOException {
        Nftables table = new Nftables(TABLE_ID.family(), TABLE_ID.name()).recreateTable();
        table.egressChain("leaving", device);
        table.rule(
                "leaving",
                Expression.load(Expression.Meta.MARK, FIRST),
                Expression.notEqual(FIRST, host32(0)),
                Expression.store(Expression.Base.LINK, 2, 4, FIRST));
        table.commit(netfilter);
    }
}
