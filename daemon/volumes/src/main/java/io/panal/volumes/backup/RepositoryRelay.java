package io.panal.volumes.backup;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.volume.Repositories;
import io.panal.core.volume.RepositoryPermit;
import io.panal.gate.Gate;
import io.panal.kernel.system.FileTrees;
import io.panal.volumes.relay.Managers;
import io.panal.volumes.relay.S3Relay;
import io.panal.volumes.relay.SftpFilter;
import io.panal.volumes.relay.SftpRelay;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Serves a manager's end of the workers' gateways.
///
/// @param secrets a directory in memory, for files with keys
public record RepositoryRelay(Gate.State state, Path secrets) {
    /// Serves a connection whose permit was accepted.
    public interface Session {
        /// Serves the worker until it disconnects, or its job ends.
        void serve(Socket worker) throws IOException;
    }

    /// Checks a worker's permit.
    ///
    /// @throws IOException with the reason, if the permit does not hold or this manager has no leader
    public Session accept(Id<Node> worker, String request) throws IOException {
        RepositoryPermit permit = Managers.parsePermit(request);
        Repository repository = Repository.of(permit.redeem(worker, state.view())
                        .orElseThrow(() -> new IOException("the backup or restore is no longer running")))
                .derive(Repositories.pathOf(permit.use().volume()));
        BooleanSupplier holds = () -> state.localView()
                .filter(view -> permit.isRunningOn(worker, view))
                .isPresent();
        boolean mayWrite = permit.use().mayWrite();
        if (repository.isDirectory()) {
            throw new IOException("a directory has no key");
        }
        return socket -> {
            socket.setKeepAlive(true);
            socket.setTcpNoDelay(true);
            if (repository.isSftp()) {
                var filter = new SftpFilter(repository.sftpPath(), mayWrite);
                relaySftp(socket, repository, packet -> holds.getAsBoolean() && filter.admits(packet));
            } else {
                S3Relay.serve(socket, repository.environment(), mayWrite, holds);
            }
        };
    }

    private void relaySftp(Socket worker, Repository repository, Predicate<byte[]> admits) throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(secrets), "");
        try {
            new SftpRelay(repository.prepareSsh(directory), directory.resolve(Repository.SSH_LOG), admits)
                    .serve(worker);
        } finally {
            FileTrees.delete(directory);
        }
    }
}
