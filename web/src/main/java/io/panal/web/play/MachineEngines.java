package io.panal.web.play;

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

/// The engines of a session's machines. Each request has a time limit, because frozen machines do not answer.
public record MachineEngines(Machines machines) {
    static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);
    static final Duration LONG_TIMEOUT = Duration.ofSeconds(60);

    /// A request to an engine.
    interface EngineCall<T> {
        T call(EngineClient engine) throws IOException;
    }

    /// The engine's socket for this host's root.
    ///
    /// @throws IOException if the machine is not running
    public DaemonAddress endpoint(MachineName name) throws IOException {
        Path root = machines.root(name);
        return new DaemonAddress("unix://" + root + MachineSocket.PATH, new MachineSocket(root), Optional.empty());
    }

    /// The machine's user may have replaced the socket by a link, which must not lead to an engine of this host.
    record MachineSocket(Path root) implements DaemonAddress.Transport.Indirect {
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
                throw new IOException("the engine of %s does not respond".formatted(name), timedOut);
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
