package io.panal.volumes.keeper;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.model.Volume;
import io.panal.api.reason.KeeperText;
import io.panal.core.agent.TaskImage;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import io.panal.kernel.system.OpenFile;
import io.panal.kernel.time.Deadline;
import io.panal.volumes.backup.VolumeBackups;
import io.panal.volumes.backup.VolumeRestores;
import io.panal.volumes.transfer.CopyRefusedException;
import io.panal.volumes.transfer.Pass;
import io.panal.volumes.transfer.Progress;
import io.panal.volumes.transfer.VolumeReceiver;
import io.panal.volumes.transfer.VolumeSender;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/// Creates the copy of a volume on the target node of a transfer: from another node, from a backup, or from a
/// local copy.
final class IncomingTransfers {
    private static final System.Logger LOG = System.getLogger(IncomingTransfers.class.getName());

    /// The time for which connecting to the source node is retried, long enough for a restart of the source's
    /// daemon.
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);

    /// The delay between attempts to connect to a volume's source node.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    /// The number of attempts at a copy pass whose connection breaks.
    private static final int COPY_ATTEMPTS_MAX = 3;

    /// Pulls images, and opens connections to other nodes.
    private final KeeperHost host;
    /// Manages the volume and staging directories on this node's disk.
    private final VolumeCopies copies;
    /// Restores a volume when the transfer's source is a backup.
    private final VolumeRestores restores;
    /// Pauses the containers of a volume that is copied while in use.
    private final VolumeBackups backups;

    /// Limits how many volumes receive their initial copy at once, because a drain may start hundreds of volume
    /// moves. The final pass of a move is not limited, because the volume's services are stopped during that pass.
    private final Semaphore firstPassPermits = new Semaphore(2, true);

    IncomingTransfers(KeeperHost host, VolumeCopies copies, VolumeRestores restores, VolumeBackups backups) {
        this.backups = backups;
        this.restores = restores;
        this.host = host;
        this.copies = copies;
    }

    /// Copies a moved or restored volume onto this node, as far as the leader's requested transfer phase. Returns
    /// the completion status. Idempotent, even after an interruption.
    VolumeReports.OrderStatus receive(
            VolumeOrder order, VolumeOrder.Receive receive, Consumer<VolumeReports.OrderStatus> statusListener)
            throws IOException, InterruptedException {
        Path incoming = copies.incoming(order.volume(), receive.transfer());
        Progress progress = (done, total) -> statusListener.accept(
                new VolumeReports.Copied(receive.transfer(), receive.phase(), new Volume.Progress(done, total, false)));
        if (!copies.isComplete(incoming)) {
            if (copies.content(order.name()) == Volume.Content.SHARED) {
                throw new IOException(KeeperText.TARGET_HAS_DRIVER_VOLUME.format(order.name()));
            }
            Files.createDirectories(incoming);
            if (receive.phase() == Volume.Phase.COPYING) {
                runFirstPhase(order, receive, incoming, progress);
            } else if (receive.source() instanceof VolumeOrder.FromNode source) {
                fetch(
                        order,
                        new OutgoingTransfers.Request(order.volume(), receive.transfer(), Pass.LAST),
                        source,
                        progress);
                copies.markComplete(incoming);
            }
        }
        return new VolumeReports.Copied(receive.transfer(), receive.phase(), new Volume.Progress(0, 0, true));
    }

    /// Makes the initial copy of an incoming volume, from another node, a backup or a local copy. First pulls the
    /// images of the volume's services.
    private void runFirstPhase(VolumeOrder order, VolumeOrder.Receive receive, Path incoming, Progress progress)
            throws IOException, InterruptedException {
        for (TaskImage image : receive.images()) {
            try {
                host.pull(image);
            } catch (IOException failed) {
                throw new IOException(
                        KeeperText.TARGET_LACKS_IMAGE.format(image.reference(), failed.getMessage()), failed);
            }
        }
        firstPassPermits.acquire();
        try {
            switch (receive.source()) {
                case VolumeOrder.FromNode source ->
                    fetch(
                            order,
                            new OutgoingTransfers.Request(order.volume(), receive.transfer(), Pass.FIRST),
                            source,
                            progress);
                case VolumeOrder.FromBackup source -> {
                    restores.restore(source, receive.trial(), incoming, progress);
                    copies.markComplete(incoming);
                }
                case VolumeOrder.FromCopy(String name, boolean isInUse) -> {
                    if (isInUse) {
                        copyVolumeInUse(name, incoming);
                    } else {
                        copyLocalVolume(name, incoming);
                    }
                    try (OpenFile directory = OpenFile.directory(incoming)) {
                        directory.syncFileSystem();
                    }
                    copies.markComplete(incoming);
                }
            }
        } finally {
            firstPassPermits.release();
        }
    }

    /// Receives one copy pass of a volume from the source node into the staging directory. Retries a broken
    /// connection.
    private void fetch(
            VolumeOrder order, OutgoingTransfers.Request request, VolumeOrder.FromNode source, Progress progress)
            throws IOException, InterruptedException {
        // Otherwise the copy could not take the volume's name after the service has stopped.
        copies.requireNoRunningContainer(order.name(), _ -> true);
        for (int attempt = 1; ; attempt++) {
            Socket socket = connect(source, request.serialize());
            try (socket) {
                VolumeReceiver.receive(
                        request.pass(), socket, copies.incoming(request.volume(), request.transfer()), progress);
                return;
            } catch (CopyRefusedException refused) {
                throw refused;
            } catch (IOException broken) {
                if (Thread.currentThread().isInterrupted() || attempt == COPY_ATTEMPTS_MAX) {
                    throw new IOException(KeeperText.COPY_BROKE_OFF.format(broken.getMessage()), broken);
                }
                LOG.log(
                        INFO,
                        () -> "copy of a volume continues name=%s reason=%s"
                                .formatted(order.name(), broken.getMessage()));
            }
        }
    }

    /// Connects to a volume's source node with a serialized request, and retries for [#CONNECT_TIMEOUT].
    Socket connect(VolumeOrder.FromNode source, String request) throws IOException, InterruptedException {
        Deadline end = Deadline.after(CONNECT_TIMEOUT);
        while (true) {
            try {
                return host.connect(source, request);
            } catch (CopyRefusedException refused) {
                throw refused;
            } catch (IOException failed) {
                if (end.isOver()) {
                    throw new IOException(
                            KeeperText.SOURCE_SILENT.format(source.address(), source.port(), failed.getMessage()),
                            failed);
                }
                Thread.sleep(RETRY_DELAY);
            }
        }
    }

    /// Copies an unused volume of this node into the staging directory `incoming`.
    private void copyLocalVolume(String name, Path incoming) throws IOException, InterruptedException {
        if (copies.content(name) != Volume.Content.FILLED) {
            throw new IOException(KeeperText.NO_FILES_OF_NAME.format(name));
        }
        try (var sender = new VolumeSender(copies.data(name), incoming.resolve("scratch"))) {
            for (Pass pass : List.of(Pass.FIRST, Pass.LAST)) {
                copies.requireNoRunningContainer(name, _ -> true);
                sender.copyTo(pass, incoming);
            }
        }
    }

    /// Copies a volume of this node into the staging directory as it is at one moment. Its containers pause for
    /// the last changes.
    private void copyVolumeInUse(String name, Path incoming) throws IOException, InterruptedException {
        try (var sender = new VolumeSender(copies.data(name), incoming.resolve("scratch"))) {
            sender.copyTo(Pass.FIRST, incoming);
            if (backups.runWhileFrozen(List.of(copies.data(name)), () -> sender.copyTo(Pass.LAST, incoming))
                    .isDisturbed()) {
                throw new IOException(KeeperText.CONTAINER_CHANGED.format(name));
            }
        }
    }
}
