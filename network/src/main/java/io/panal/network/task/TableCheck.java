package io.panal.network.task;

import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.TableContent;
import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/// Compares nf_tables tables with what this daemon would write now.
///
/// It writes the wanted table into an empty namespace and reads it back, because only the kernel knows how it stores
/// rules. Open sockets keep that namespace.
public final class TableCheck implements Closeable {
    /// What a table should contain, in a `Deviation`.
    public static final String AS_WRITTEN = "as this node writes it";

    private static final int DUMMY_INTERFACE_MTU = 1500;

    private Optional<Netlink> scratchSocket = Optional.empty();
    /// Identifies a table.
    public record Table(Nftables.Family family, String name) {
        /// The table's name for users.
        public String displayName() {
            return "nftables table " + family.nftName() + " " + name;
        }
    }

    /// Writes a whole table.
    @FunctionalInterface
    public interface Writer {
        void write(Netlink netfilter) throws IOException;
    }

    /// @return describes the difference; empty if there is none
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
