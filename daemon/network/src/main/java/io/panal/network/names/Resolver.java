package io.panal.network.names;

import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.listener.Budget;
import io.panal.kernel.system.LastingThreads;
import io.panal.network.plan.TaskNetwork;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The embedded DNS server, which listens at 127.0.0.11 in every task's namespace. Resolves the cluster's names
/// and forwards other queries. Start at [#serve].
///
/// Each task has separate sockets, which identify the querying task. A single thread serves all sockets.
public final class Resolver implements Closeable {
    static final System.Logger LOG = System.getLogger(Resolver.class.getName());
    /// The address at which every container reaches the embedded DNS server.
    public static final InetAddress ADDRESS = InetAddress.ofLiteral("127.0.0.11");

    /// The size of the largest possible DNS message.
    private static final int MESSAGE_BYTES_MAX = 65_535;
    /// The maximum memory that a TCP connection or a forwarded TCP query holds, apart from the query.
    private static final int TCP_CLIENT_BYTES = MESSAGE_BYTES_MAX + (8 << 10);

    /// The maximum memory that a forwarded UDP query holds, apart from the query.
    private static final int DATAGRAM_CLIENT_BYTES = UpstreamServers.UDP_RESPONSE_BYTES_MAX + (8 << 10);
    /// Limits a task's concurrent forwarded queries, so that no task can exhaust the threads and file descriptors
    /// that all tasks share.
    private static final int FORWARDED_QUERIES_PER_TASK_MAX = 1024;
    /// Limits one container's concurrent DNS connections over TCP.
    private static final int TCP_CONNECTIONS_PER_TASK_MAX = 64;
    /// Limits the consecutive queries read from a task's UDP socket, so that other tasks are served in between.
    private static final int DATAGRAMS_PER_SELECT_MAX = 64;
    /// The idle time after which a container's DNS connection over TCP is closed.
    private static final int STREAM_TIMEOUT_MILLIS = 10_000;
    /// The time for which a query waits until a restarted daemon has received the cluster's names. DNS clients
    /// retry after five seconds.
    private static final Duration NAMES_TIMEOUT = Duration.ofMillis(4500);
    /// The time after startup in which an error from an upstream DNS server is delayed, in case the name belongs
    /// to the cluster. Afterwards such errors are returned at once, so DNS stays usable without a manager.
    private static final Duration STARTUP_GRACE_PERIOD = Duration.ofMinutes(1);

    /// Waits for DNS queries on the sockets of all containers.
    private final Selector selector;
    /// Forwards queries for external names to the host's or the container's DNS servers.
    private final UpstreamServers upstream;
    /// Monitors whether the host's DNS servers respond.
    private final UpstreamWatch watch;
    /// The UDP and TCP sockets that receive each task's DNS queries.
    private final Map<String, Sockets> socketsByTaskId = new ConcurrentHashMap<>();
    /// The new or changed tasks whose DNS sockets the resolver thread must still register with the selector.
    private final ConcurrentLinkedQueue<Client> pendingRegistrations = new ConcurrentLinkedQueue<>();
    /// The memory budget for the TCP connections and forwarded queries of all tasks.
    private final Budget memory = Budget.ofMemory("DNS clients", 4, 1);
    /// Guards waiting for, and replacing, the table of DNS records.
    private final ReentrantLock lock = new ReentrantLock();
    /// Wakes the DNS queries that wait for the cluster's records after a daemon restart.
    private final Condition namesChanged = lock.newCondition();
    /// The value of `System.nanoTime()` when the resolver was created.
    private final long startedNanos = System.nanoTime();
    /// The current DNS records of services and containers.
    private volatile NameTable names = NameTable.EMPTY;

    private Resolver(Selector selector, UpstreamServers upstream) {
        this.selector = selector;
        this.upstream = upstream;
        watch = new UpstreamWatch(upstream);
    }

    /// The sockets and DNS settings of a task that the resolver serves.
    ///
    /// @param networkIds the task's networks, in search order
    /// @param servers the task's own upstream servers; empty for the host's servers
    /// @param links the aliases that only this task can resolve
    /// @param ownNames the names that may resolve to this task, with the task's addresses
    /// @param outside whether the task has external access, without which the host's servers are not queried
    /// @param stack the task's stack; see [TaskNetwork.Names]
    public record Client(
            Sockets sockets,
            List<String> networkIds,
            List<TaskNetwork.Link> links,
            Map<TaskNetwork.OwnName, List<InetAddress>> ownNames,
            List<UpstreamServers.Server> servers,
            boolean outside,
            Optional<String> stack,
            SearchDomains search) {
        /// Returns NXDOMAIN or an empty response for an unresolved name that belongs to the cluster. Returns
        /// empty if an upstream server may resolve the name.
        private Optional<ByteBuffer> negativeResponse(DnsMessage query, NameTable table) {
            if (!table.hasAll(networkIds)) {
                return Optional.empty();
            }
            if (table.isReserved(query.name(), networkIds, stack)) {
                search.recordDenial(query.name());
                return Optional.of(query.noSuchName());
            }
            Optional<String> bare = search.stripDomains(query.name())
                    .filter(name -> table.isTaskName(name, networkIds, stack))
                    .findFirst();
            if (bare.isEmpty()) {
                return Optional.empty();
            }
            // A client appends a search domain only after a failed lookup. Otherwise the name denotes an external
            // host.
            List<InetAddress> found =
                    table.addresses(bare.get(), networkIds, stack).orElse(List.of());
            if (found.isEmpty()) {
                return Optional.of(query.noSuchName());
            }
            return search.wasJustDenied(bare.get()) || found.stream().noneMatch(query::matchesAddressType)
                    ? Optional.of(query.response(List.of(), true))
                    : Optional.empty();
        }

        /// Resolves the name of the querying task's own service to the task's own addresses. Applies if the
        /// name is configured to always resolve this way, or the service has no ready task. Returns empty
        /// otherwise.
        private Optional<List<InetAddress>> resolveToSelf(String name, NameTable table) {
            return ownNames.entrySet().stream()
                    .filter(entry -> entry.getKey().name().equalsIgnoreCase(name))
                    .filter(entry -> entry.getKey().isAlways()
                            || table.lacksReadyTask(name, entry.getKey().networkId(), stack))
                    .map(Map.Entry::getValue)
                    .findFirst();
        }

        /// Returns the task's own name servers, or else the host's servers. A task without external access
        /// never gets the host's servers, because forwarding would be external access too.
        private List<UpstreamServers.Server> upstreamServers(UpstreamServers upstream) {
            return servers.isEmpty() && outside ? upstream.servers() : servers;
        }
    }

    /// The DNS sockets of a task, bound to ephemeral ports. A NAT rule in the task's namespace redirects port 53
    /// to these ports.
    ///
    /// @param streams the permits for TCP connections
    /// @param queries the permits for forwarded queries
    public record Sockets(DatagramChannel udp, ServerSocketChannel tcp, Semaphore streams, Semaphore queries)
            implements Closeable {
        /// Opens the UDP and TCP sockets on 127.0.0.11 in the calling thread's network namespace.
        public static Sockets openHere() throws IOException {
            InetSocketAddress any = new InetSocketAddress(ADDRESS, 0);
            DatagramChannel udp = DatagramChannel.open(StandardProtocolFamily.INET);
            ServerSocketChannel tcp = ServerSocketChannel.open(StandardProtocolFamily.INET);
            Sockets sockets = new Sockets(
                    udp,
                    tcp,
                    new Semaphore(TCP_CONNECTIONS_PER_TASK_MAX),
                    new Semaphore(FORWARDED_QUERIES_PER_TASK_MAX));
            try {
                udp.bind(any).configureBlocking(false);
                tcp.bind(any).configureBlocking(false);
                return sockets;
            } catch (IOException failure) {
                sockets.close();
                throw failure;
            }
        }

        /// Returns the ephemeral port to which the task's UDP queries are redirected.
        public int udpPort() {
            return udp.socket().getLocalPort();
        }

        /// Returns the ephemeral port to which the task's TCP queries are redirected.
        public int tcpPort() {
            return tcp.socket().getLocalPort();
        }

        @Override
        public void close() throws IOException {
            try (tcp) {
                udp.close();
            }
        }
    }

    /// Creates a resolver with no tasks, and starts the resolver thread.
    public static Resolver start(UpstreamServers upstream) throws IOException {
        Resolver resolver = new Resolver(Selector.open(), upstream);
        LastingThreads.platform("resolver").start(resolver::run);
        return resolver;
    }

    /// Returns the DNS search domains for a task: the requested domains, or the host's domains if none are
    /// requested.
    public SearchDomains searchDomains(List<String> requested) {
        return new SearchDomains(requested.isEmpty() ? upstream.settings().searchDomains() : requested);
    }

    /// Returns the health monitor for the host's upstream DNS servers.
    public UpstreamWatch watch() {
        return watch;
    }

    /// Replaces the table of cluster names, and wakes the queries that are waiting for the names.
    public void setNames(NameTable table) {
        lock.lock();
        try {
            names = table;
            namesChanged.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// Starts responding to a task's DNS queries. Must be called again when the task's networks change.
    public void serve(String taskId, Client client) {
        socketsByTaskId.put(taskId, client.sockets());
        pendingRegistrations.add(client);
        selector.wakeup();
    }

    /// Stops responding to a task's DNS queries, and closes the task's sockets. Idempotent.
    public void stop(String taskId) throws IOException {
        Sockets sockets = socketsByTaskId.remove(taskId);
        if (sockets != null) {
            sockets.close();
            // The kernel releases the port and the namespace only after the
            // selector has removed the channel.
            selector.wakeup();
        }
    }

    @Override
    public void close() throws IOException {
        for (String taskId : List.copyOf(socketsByTaskId.keySet())) {
            stop(taskId);
        }
        selector.close();
    }

    /// Serves the DNS sockets of all containers, until the resolver is closed.
    private void run() {
        ByteBuffer buffer = ByteBuffer.allocateDirect(MESSAGE_BYTES_MAX);
        while (selector.isOpen()) {
            try {
                selector.select();
                for (Client client = pendingRegistrations.poll();
                        client != null;
                        client = pendingRegistrations.poll()) {
                    register(client);
                }
                for (SelectionKey key : selector.selectedKeys()) {
                    if (key.attachment() instanceof Client client) {
                        onSocketReady(key, client, buffer);
                    }
                }
                selector.selectedKeys().clear();
            } catch (ClosedSelectorException stopped) {
                return;
            } catch (IOException | RuntimeException failure) {
                // This thread serves all tasks, so it must continue.
                LOG.log(Level.ERROR, "resolver failed", failure);
            }
        }
    }

    /// Adds a task's DNS sockets to the selector, unless the sockets are already closed.
    private void register(Client client) throws IOException {
        if (client.sockets().udp().isOpen() && client.sockets().tcp().isOpen()) {
            client.sockets().udp().register(selector, SelectionKey.OP_READ, client);
            client.sockets().tcp().register(selector, SelectionKey.OP_ACCEPT, client);
        }
    }

    /// Handles a task's pending UDP DNS queries, or accepts a TCP connection.
    private void onSocketReady(SelectionKey key, Client client, ByteBuffer buffer) {
        try {
            if (key.channel() instanceof DatagramChannel udp) {
                // The selector returns at once if more datagrams are
                // left; other tasks are served in between.
                SocketAddress from = udp.receive(buffer.clear());
                for (int i = 1; from != null; i++) {
                    respondToDatagram(client, buffer.flip(), from);
                    from = i < DATAGRAMS_PER_SELECT_MAX ? udp.receive(buffer.clear()) : null;
                }
            } else {
                SocketChannel stream = client.sockets().tcp().accept();
                if (stream != null && !client.sockets().streams().tryAcquire()) {
                    stream.close();
                } else if (stream != null) {
                    Thread.ofVirtual().name("resolver-stream").start(() -> respondToStream(client, stream));
                }
            }
        } catch (IOException gone) {
            LOG.log(Level.DEBUG, () -> "resolver socket closed reason=" + gone);
        }
    }

    /// Responds to a UDP DNS query from the cluster's records, or forwards the query on a new thread.
    private void respondToDatagram(Client client, ByteBuffer message, SocketAddress from) throws IOException {
        Optional<DnsMessage> query = DnsMessage.parseQuery(message);
        if (query.isEmpty()) {
            return;
        }
        Optional<ByteBuffer> known = respondFromNames(client, query.get(), true);
        if (known.isPresent()) {
            client.sockets().udp().send(known.get(), from);
            return;
        }
        // Too many queries are waiting for the first orders. Drop this query: without an error response, the
        // client retries.
        if (client.sockets().queries().availablePermits() == 0 && !names.hasAll(client.networkIds())) {
            return;
        }
        Thread.ofVirtual().name("resolver-query").start(() -> {
            ByteBuffer response = forward(client, query.get(), true);
            try {
                client.sockets().udp().send(response, from);
            } catch (IOException gone) {
                LOG.log(Level.DEBUG, () -> "resolver could not send a response reason=" + gone);
            }
        });
    }

    /// Serves the DNS queries of one TCP connection, until the client disconnects or times out.
    private void respondToStream(Client client, SocketChannel stream) {
        try (stream;
                Budget.Share share =
                        memory.take(client.sockets(), TCP_CLIENT_BYTES, () -> Acceptor.closeQuietly(stream))) {
            stream.socket().setSoTimeout(STREAM_TIMEOUT_MILLIS);
            byte[] length = stream.socket().getInputStream().readNBytes(2);
            while (length.length == 2) {
                int bytes = Short.toUnsignedInt(ByteBuffer.wrap(length).getShort());
                ByteBuffer message =
                        ByteBuffer.wrap(stream.socket().getInputStream().readNBytes(bytes));
                Optional<DnsMessage> query = DnsMessage.parseQuery(message);
                if (query.isEmpty()) {
                    return;
                }
                share.resize(TCP_CLIENT_BYTES + 3L * bytes);
                ByteBuffer response = respondFromNames(client, query.get(), false)
                        .orElseGet(() -> forward(client, query.get(), false));
                ByteBuffer out = ByteBuffer.allocate(2 + response.remaining());
                stream.write(
                        out.putShort((short) response.remaining()).put(response).flip());
                length = stream.socket().getInputStream().readNBytes(2);
            }
        } catch (IOException gone) {
            LOG.log(Level.DEBUG, () -> "resolver client disconnected reason=" + gone);
        } finally {
            client.sockets().streams().release();
        }
    }

    /// Responds to a DNS query for a service or container of the cluster. Returns empty if the query must be
    /// forwarded to an upstream server.
    private Optional<ByteBuffer> respondFromNames(Client client, DnsMessage query, boolean datagram) {
        if (!query.isStandardQuery()) {
            return Optional.of(query.notImplemented());
        }
        NameTable table = names;
        if (query.type() == DnsMessage.TYPE_PTR) {
            return table.nameOf(query.name(), client.networkIds())
                    .map(query::response)
                    .or(() -> client.negativeResponse(query, table));
        }
        return client.links().stream()
                .filter(link -> link.name().equalsIgnoreCase(query.name()))
                .flatMap(
                        link -> table
                                .addresses(
                                        link.target().toLowerCase(Locale.ROOT),
                                        List.of(link.networkId()),
                                        client.stack())
                                .stream())
                .findFirst()
                .or(() -> client.resolveToSelf(query.name(), table))
                .or(() -> table.addresses(query.name(), client.networkIds(), client.stack()))
                .map(addresses -> query.response(addresses, datagram))
                .or(() -> client.negativeResponse(query, table));
    }

    /// Delays a DNS query until this node has the DNS records of the task's networks, and then responds from these
    /// records. Returns SERVFAIL on timeout, and empty for a name outside the cluster.
    private Optional<ByteBuffer> awaitNames(Client client, DnsMessage query, boolean datagram) {
        long nanos = NAMES_TIMEOUT.toNanos();
        lock.lock();
        try {
            while (!names.hasAll(client.networkIds()) && nanos > 0) {
                nanos = namesChanged.awaitNanos(nanos);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
        return names.hasAll(client.networkIds())
                ? respondFromNames(client, query, datagram)
                : Optional.of(query.failure());
    }

    /// Resolves a name that the first lookup did not find, using the upstream servers. Also repeats the lookup,
    /// because the cluster's names may have changed meanwhile.
    private ByteBuffer resolveSlowPath(Client client, DnsMessage query, boolean datagram) {
        boolean isComplete = names.hasAll(client.networkIds());
        if (isComplete
                || !query.name().contains(".")
                || ServiceNames.TASKS_OF_SERVICE.matcher(query.name()).matches()) {
            return awaitNames(client, query, datagram).orElseGet(() -> queryUpstream(client, query, datagram));
        }
        // Names such as `db.backend` belong to the cluster too, but those of the outside must not wait.
        ByteBuffer outside = queryUpstream(client, query, datagram);
        boolean isDoubted =
                DnsMessage.isError(outside) && System.nanoTime() - startedNanos < STARTUP_GRACE_PERIOD.toNanos();
        return isDoubted ? awaitNames(client, query, datagram).orElse(outside) : outside;
    }

    /// Resolves a query that may block, within the task's concurrency limit and the memory budget. Returns
    /// SERVFAIL if the limit is reached.
    private ByteBuffer forward(Client client, DnsMessage query, boolean datagram) {
        Semaphore permits = client.sockets().queries();
        if (!permits.tryAcquire()) {
            return query.failure();
        }
        // The query is held as bytes and as a name.
        long bytes = (datagram ? DATAGRAM_CLIENT_BYTES : TCP_CLIENT_BYTES)
                + 2L * query.asReceived().remaining();
        try (var _ = memory.take(client.sockets(), bytes, Thread.currentThread()::interrupt)) {
            return resolveSlowPath(client, query, datagram);
        } finally {
            permits.release();
            // Clear the interrupt: a query evicted from the memory budget still gets a SERVFAIL response.
            boolean _ = Thread.interrupted();
        }
    }

    /// Forwards a task's query to external DNS servers; returns SERVFAIL if no server responds.
    private ByteBuffer queryUpstream(Client client, DnsMessage query, boolean datagram) {
        Optional<ByteBuffer> response = upstream.forward(query, client.upstreamServers(upstream), datagram);
        if (client.servers().isEmpty() && client.outside()) {
            watch.recordResult(query, response);
        }
        return response.orElseGet(query::failure);
    }
}
