package io.panal.network.task;

import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.TableContent;
import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/// Compares an nf_tables table in the kernel with the content that this daemon would write.
///
/// The desired table is written into a scratch namespace and read back, because the stored form of rules depends
/// on the kernel. An open socket keeps that namespace alive.
public final class TableCheck implements Closeable {
    /// The text shown as the expected state when an nftables table differs from this daemon's configuration; used
    /// in a `Deviation`.
    public static final String AS_WRITTEN = "as this node writes it";

    /// The MTU of the placeholder `eth0` in the scratch namespace, which egress chains require.
    private static final int DUMMY_INTERFACE_MTU = 1500;

    /// The socket in a temporary namespace where desired nftables tables are written for comparison; empty until
    /// needed.
    private Optional<Netlink> scratchSocket = Optional.empty();
    /// Identifies an nf_tables table by family and name.
    public record Table(Nftables.Family family, String name) {
        /// Returns the table's description for users, such as `nftables table inet panal`.
        public String displayName() {
            return "nftables table " + family.nftName() + " " + name;
        }
    }

    /// A callback that writes the complete desired content of an nf_tables table.
    @FunctionalInterface
    public interface Writer {
        /// Writes the whole table into the namespace of the given socket.
        void write(Netlink netfilter) throws IOException;
    }

    /// Compares a table in the kernel with the table that `writer` produces.
    ///
    /// @return a description of the differences; empty if there are none
    public Optional<String> difference(Netlink netfilter, Table table, Writer writer) throws IOException {
        Optional<TableContent> real = TableContent.read(netfilter, table.family(), table.name());
        if (real.isEmpty()) {
            return Optional.of("missing");
        }
        Netlink other = openScratchNamespace();
        writer.write(other);
        TableContent expected = TableContent.read(other, table.family(), table.name())
                .orElseThrow(() -> new IOException("the kernel did not store table " + table.name()));
        new Nftables(table.family(), table.name()).removeTable().commit(other);
        String differences = Deviations.summary(real.get().differencesFrom(expected));
        return differences.isEmpty() ? Optional.empty() : Optional.of(differences);
    }

    /// Returns a netfilter socket in a temporary network namespace, where the desired nftables table is built for
    /// comparison with the real table. Creates the namespace on first use.
    private Netlink openScratchNamespace() throws IOException {
        if (scratchSocket.isEmpty()) {
            scratchSocket = Optional.of(NetworkNamespace.inTemporary(() -> {
                try (Netlink route = Netlink.routeHere()) {
                    // An egress chain needs its interface.
                    route.send(Links.bridge(TaskNamespace.INGRESS_DEVICE, DUMMY_INTERFACE_MTU));
                }
                return Netlink.netfilterHere();
            }));
        }
        return scratchSocket.get();
    }

    @Override
    public void close() throws IOException {
        if (scratchSocket.isPresent()) {
            scratchSocket.get().close();
        }
    }
}
