package io.panal.node.invitation;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.http.HttpRefusal;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/// Rebuilds, from the installed files, the Debian package from which this host's Panal was installed.
final class InstalledPackage {
    private static final System.Logger LOG = System.getLogger(InstalledPackage.class.getName());
    /// The error message for a Panal installation that did not come from a Debian package.
    private static final String NOT_INSTALLED =
            "this manager was not installed from a package, so it has none to send: build one with ./panal package, then run apt install ./panal_*.deb";

    /// The program that rebuilds Panal's Debian package from the installed files.
    private final Path packer;
    /// The output directory for the rebuilt Debian package.
    private final Path directory;
    /// Prevents concurrent builds of the Debian package.
    private final ReentrantLock buildLock = new ReentrantLock();

    /// Creates an instance that builds the package on demand.
    ///
    /// @param packer the path of `setup/package/pack`
    /// @param directory the directory for built packages
    InstalledPackage(Path packer, Path directory) {
        this.packer = packer;
        this.directory = directory;
    }

    /// The version and architecture of the installed package, in dpkg's notation.
    record Metadata(String version, String architecture) {}

    /// Returns the version and architecture of the installed package.
    ///
    /// @throws HttpRefusal if Panal was not installed from a package
    Metadata readMetadata() throws IOException {
        if (!Files.isExecutable(packer)) {
            throw new HttpRefusal(409, NOT_INSTALLED);
        }
        Result result = runPacker(List.of());
        String[] words = result.output().split(" ", -1);
        if (!result.isSuccess() || words.length != 3) {
            throw new HttpRefusal(409, NOT_INSTALLED);
        }
        return new Metadata(words[1], words[2]);
    }

    /// Starts building the package in the background, before a host requests the download.
    void prepare() {
        Thread _ = Thread.ofVirtual().name("own-package").start(() -> {
            try {
                Path _ = file();
            } catch (IOException failed) {
                LOG.log(WARNING, () -> "could not build the package for other hosts reason=" + failed.getMessage());
            }
        });
    }

    /// Returns the path of the package file. The first call builds the package, which takes a few seconds.
    Path file() throws IOException {
        try {
            buildLock.lockInterruptibly();
        } catch (InterruptedException _) {
            throw Interrupts.failure("the host has stopped waiting");
        }
        try {
            Result result = runPacker(List.of(directory.toString()));
            if (!result.isSuccess()) {
                throw new HttpRefusal(500, "the manager cannot make its package: " + result.output());
            }
            return Path.of(result.output().lines().toList().getLast());
        } finally {
            buildLock.unlock();
        }
    }

    /// The outcome of running the program that builds Panal's Debian package.
    ///
    /// @param output the program's stdout and stderr
    private record Result(boolean isSuccess, String output) {}

    /// Runs the program that rebuilds Panal's Debian package, and captures the output.
    private Result runPacker(List<String> arguments) throws IOException {
        List<String> command =
                Stream.concat(Stream.of(packer.toString()), arguments.stream()).toList();
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (InputStream out = process.getInputStream()) {
            String output = new String(out.readAllBytes(), StandardCharsets.UTF_8).strip();
            return new Result(process.waitFor() == 0, output);
        } catch (InterruptedException _) {
            throw Interrupts.failure("the host has stopped waiting");
        } finally {
            process.destroy();
        }
    }
}
