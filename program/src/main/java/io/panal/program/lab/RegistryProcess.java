package io.panal.program.lab;

import io.panal.api.ProgressTimeout;
import io.panal.client.session.CommandFailure;
import io.panal.images.client.RegistryClient;
import io.panal.images.mirror.MirrorDiskLimits;
import io.panal.images.mirror.PublicImages;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.registry.RegistryServer;
import io.panal.kernel.crypto.OpenSsl;
import io.panal.kernel.system.CommandLines;
import io.panal.kernel.system.ProcessActivity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// Starts and stops the lab's image registry: a background process on this host that outlives the `panal lab`
/// command.
record RegistryProcess(LabSettings site) {
    /// The time without process activity after which the lab registry's start counts as failed.
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(20);
    /// The pause between checks whether the lab's registry listens.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(500);

    /// Runs the registry until the process is terminated. This is the entry point of
    /// `panal lab registry ADDRESS DIRECTORY`.
    static int serve(List<String> words) throws CommandFailure, IOException {
        if (words.size() != 3) {
            throw CommandFailure.because("panal lab registry: ADDRESS:PORT and a directory are needed");
        }
        boolean _ = OpenSsl.use();
        int colon = words.get(1).lastIndexOf(':');
        var address = new InetSocketAddress(
                words.get(1).substring(0, colon), Integer.parseInt(words.get(1).substring(colon + 1)));
        Path directory = Files.createDirectories(Path.of(words.get(2)));
        // The mirror fills itself by pushing to its own address.
        try (var client = new RegistryClient(
                        "panal-lab", List.of(words.get(1)), List.of(), OutboundSettings.ofProcess());
                RegistryServer _ = RegistryServer.start(
                        address,
                        directory,
                        new PublicImages(
                                client,
                                LabSettings.CACHE,
                                MirrorDiskLimits.defaultsFor(directory),
                                InstantSource.system()))) {
            new CountDownLatch(1).await();
            return 0;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    /// Starts the registry's process unless already running, and waits until the port accepts connections.
    ///
    /// @return whether a new process was started
    boolean start() throws CommandFailure, IOException {
        Optional<ProcessHandle> running = findProcess();
        if (running.isPresent()
                && CommandLines.of(running.get()).endsWith(toProcCmdline(arguments()))
                && awaitListening(running.get())) {
            return false;
        }
        stop();
        if (isListening()) {
            throw CommandFailure.because(
                    "another program uses %s, the address of the lab's registry: ss -ltnp shows which one"
                            .formatted(site.registry()));
        }
        Files.createDirectories(site.directory());
        Path log = site.directory().resolve("registry.log");
        List<String> line =
                new ArrayList<>(List.of("setsid", site.home().resolve("panal").toString()));
        line.addAll(arguments());
        Process started = new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .start();
        if (!awaitListening(started.toHandle())) {
            throw CommandFailure.because("the lab's registry does not respond on %s:\n%s"
                    .formatted(site.registry(), Files.readString(log).strip()));
        }
        return true;
    }

    /// Waits until the registry accepts connections.
    ///
    /// @return false if the process has exited or makes no progress
    private boolean awaitListening(ProcessHandle process) {
        var timeout = new ProgressTimeout(STALL_TIMEOUT, System::nanoTime);
        while (!isListening()) {
            if (!process.isAlive() || timeout.isOver(ProcessActivity.of(process))) {
                return false;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return true;
    }

    boolean isListening() {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(site.address(), LabSettings.REGISTRY_PORT), (int) CONNECT_TIMEOUT.toMillis());
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Terminates the lab's registry process, forcibly after five seconds.
    void stop() {
        Optional<ProcessHandle> running = findProcess();
        if (running.isPresent()) {
            boolean _ = running.get().destroy();
            try {
                ProcessHandle _ = running.get().onExit().get(5, TimeUnit.SECONDS);
            } catch (TimeoutException | ExecutionException _) {
                boolean _ = running.get().destroyForcibly();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// Returns the `panal` arguments that run the lab's registry.
    private List<String> arguments() {
        return List.of("lab", "registry", site.registry(), directory());
    }

    /// Returns the storage directory of the lab's registry.
    private String directory() {
        return site.directory().resolve("registry").toString();
    }

    /// Finds the registry's process by command line, because an interrupted start has stored no PID. The address
    /// is ignored, because `lab rm` does not have the address.
    private Optional<ProcessHandle> findProcess() {
        String start = toProcCmdline(List.of("", "lab", "registry"));
        String end = toProcCmdline(List.of("", directory()));
        try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
            return all.filter(process -> {
                        String line = CommandLines.of(process);
                        return line.contains(start) && line.endsWith(end);
                    })
                    .findFirst();
        }
    }

    /// Joins arguments in the format of `/proc/PID/cmdline`, each terminated by a zero byte.
    private static String toProcCmdline(List<String> words) {
        return String.join("\0", words) + "\0";
    }
}
