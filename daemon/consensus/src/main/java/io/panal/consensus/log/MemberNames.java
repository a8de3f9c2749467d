package io.panal.consensus.log;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.jspecify.annotations.Nullable;

/// Resolves gRPC targets of the scheme `swarm`, which name a Raft member, to the member's current address.
///
/// A singleton, like gRPC's registry. A daemon has one address book; tests have several.
final class MemberNames extends NameResolverProvider {
    /// The URI scheme of gRPC targets that name a Raft member, as in `swarm:///MEMBER`.
    static final String SCHEME = "swarm";
    // Lower than the priority of DNS (5); otherwise this would be the default scheme of plain addresses.
    /// This provider's rank among gRPC's name resolvers.
    private static final int PRIORITY = 4;
    /// The process-wide name resolver provider, registered with gRPC.
    private static final MemberNames INSTANCE = createAndRegister();

    /// The address books of all open Raft members in this process, newest first.
    private final List<AddressBook> books = new CopyOnWriteArrayList<>();
    /// The active resolvers of gRPC channels, which are refreshed when an address changes.
    private final List<Resolver> resolvers = new CopyOnWriteArrayList<>();

    /// Creates the singleton, and adds the singleton to gRPC's registry of name resolvers.
    private static MemberNames createAndRegister() {
        var names = new MemberNames();
        NameResolverRegistry.getDefaultRegistry().register(names);
        return names;
    }

    /// Returns the gRPC target URI that this resolver maps to the member's address.
    static String target(String memberId) {
        return SCHEME + ":///" + memberId;
    }

    /// Makes the book's addresses available for resolving Raft members' names.
    static void addAddressBook(AddressBook book) {
        INSTANCE.books.addFirst(book);
    }

    /// Stops resolving names from the address book of a closed Raft member.
    static void removeAddressBook(AddressBook book) {
        INSTANCE.books.remove(book);
    }

    /// Resolves all members' gRPC targets again, after an address has changed.
    static void refreshAll() {
        INSTANCE.resolvers.forEach(Resolver::refresh);
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public Collection<Class<? extends SocketAddress>> getProducedSocketAddressTypes() {
        return Set.of(InetSocketAddress.class);
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
        return SCHEME.equals(target.getScheme()) ? new Resolver(target.getPath().substring(1)) : null;
    }

    /// Looks up a Raft member's current `host:port` in the address books.
    private Optional<String> address(String memberId) {
        String nodeId = Member.nodeOf(memberId);
        return books.stream().flatMap(book -> book.address(nodeId).stream()).findFirst();
    }

    /// Parses and resolves `host:port`, with an IPv6 host in brackets.
    static InetSocketAddress socketAddress(String hostPort) {
        int colon = hostPort.lastIndexOf(':');
        String host = hostPort.substring(0, colon);
        String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        return new InetSocketAddress(bare, Integer.parseInt(hostPort.substring(colon + 1)));
    }

    /// Supplies one member's current address from the address books to a gRPC channel.
    private final class Resolver extends NameResolver {
        /// The Raft member whose address this resolver supplies.
        private final String memberId;
        /// The gRPC channel's callback for resolved addresses; null before the start.
        private @Nullable Listener2 listener;

        Resolver(String memberId) {
            this.memberId = memberId;
        }

        @Override
        public String getServiceAuthority() {
            return SCHEME;
        }

        @Override
        public void start(Listener2 listener) {
            this.listener = listener;
            resolvers.add(this);
            refresh();
        }

        @Override
        public void refresh() {
            Listener2 currentListener = listener;
            if (currentListener != null) {
                StatusOr<List<EquivalentAddressGroup>> response = address(memberId)
                        .map(found -> StatusOr.fromValue(List.of(new EquivalentAddressGroup(socketAddress(found)))))
                        .orElseGet(() -> StatusOr.fromStatus(
                                Status.UNAVAILABLE.withDescription("no address is known for " + memberId)));
                currentListener.onResult(ResolutionResult.newBuilder()
                        .setAddressesOrError(response)
                        .build());
            }
        }

        @Override
        public void shutdown() {
            resolvers.remove(this);
        }
    }
}
