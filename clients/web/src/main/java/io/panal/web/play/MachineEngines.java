package io.panal.web.play;

import io.panal.api.reason.RefusalText;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.http.ApiVersion;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.KernelException;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineName;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Sends Engine API requests to the daemons in a session's machines. Each request has a timeout, because a frozen
/// machine never responds.
public record MachineEngines(Machines machines) {
    /// The timeout for quick status queries to a playground machine's daemon.
    static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);
    /// The timeout for slow setup requests to a playground machine's daemon, such as joining a swarm.
    static final Duration LONG_TIMEOUT = Duration.ofSeconds(60);

    /// A callback that sends requests to one machine's daemon.
    interface EngineCall<T> {
        /// Sends Engine API requests to a playground machine's daemon, and returns the result.
        T call(EngineClient engine) throws IOException;
    }

    /// Returns the address of a machine's daemon socket, as reachable by root on this host.
    ///
    /// @throws IOException if the machine is not running
    public DaemonAddress endpoint(MachineName name) throws IOException {
        Path root = machines.root(name);
        return new DaemonAddress("unix://" + root + MachineSocket.PATH, new MachineSocket(root), Optional.empty());
    }

    /// Connects to the daemon's socket with the path resolved inside the machine's root directory.
    ///
    /// The machine's user may have replaced the socket with a symlink, which must not lead to a daemon of this
    /// host.
    record MachineSocket(Path root) implements DaemonAddress.Transport.Indirect {
        /// The path of the daemon's API socket inside a playground machine.
        static final String PATH = "/run/panal/docker.sock";

        @Override
        public SocketChannel connect() throws IOException {
            try (FileHandle socket = FileHandle.resolveInRoot(root, PATH)) {
                return SocketChannel.open(UnixDomainSocketAddress.of(socket.path()));
            } catch (KernelException missing) {
                throw new ConnectException(missing.getMessage());
            }
        }
    }

    /// Runs a callback against a machine's daemon, and cancels the callback after the timeout.
    ///
    /// @throws IOException on failure or timeout
    <T> T call(MachineName name, Duration timeout, EngineCall<T> request) throws IOException {
        DaemonAddress endpoint = endpoint(name);
        try (var engine = new EngineClient(() -> new HttpConnection(endpoint), ApiVersion.NEWEST.toString());
                var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<T> response = scope.submit(() -> request.call(engine));
            try {
                return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException timedOut) {
                // The interrupt closes the request's socket.
                response.cancel(true);
                throw new IOException(RefusalText.MACHINE_ENGINE_SILENT.format(name), timedOut);
            } catch (ExecutionException failed) {
                if (failed.getCause() instanceof IOException failure) {
                    throw failure;
                }
                throw new IllegalStateException("a request to an engine failed", failed.getCause());
            } catch (InterruptedException interrupted) {
                response.cancel(true);
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while asking " + name);
            }
        }
    }
}
