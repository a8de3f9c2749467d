package io.panal.images.debian;

import io.panal.api.reason.PullText;
import io.panal.images.manifest.Platform;
import io.panal.images.outside.OutboundSettings;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs an external program on the host, and waits for the program to exit.
record HostProgram(List<String> command) {
    /// The longest wait for an external program to exit.
    private static final int TIMEOUT_MINUTES = 10;
    /// Limits the tail of stderr that is quoted in a failure's message.
    private static final int STDERR_CHARACTERS_MAX = 2000;
    /// The byte offset of `e_machine`, the CPU architecture, in an ELF header.
    private static final int ELF_MACHINE_OFFSET = 18;
    /// The `e_machine` value of an ELF executable for arm64.
    private static final int ELF_AARCH64 = 183;

    HostProgram {
        command = List.copyOf(command);
    }

    /// Creates a command from a program's name and arguments, without running the command.
    static HostProgram of(String... words) {
        return new HostProgram(List.of(words));
    }

    /// Creates the command for a static ELF executable. An executable for the other CPU architecture (amd64 or
    /// arm64) runs under QEMU's emulator from `PATH`.
    static HostProgram ofAnyArchitecture(Path program, String argument) throws IOException {
        try (InputStream header = Files.newInputStream(program)) {
            header.skipNBytes(ELF_MACHINE_OFFSET);
            boolean isArm = header.read() == ELF_AARCH64;
            if (isArm == Platform.ofHost().architecture().equals("arm64")) {
                return of(program.toString(), argument);
            }
            return of(isArm ? "qemu-aarch64" : "qemu-x86_64", program.toString(), argument);
        }
    }

    /// Consumes the stdout of a running program.
    interface Reader {
        /// Reads the program's stdout while the program runs.
        void read(InputStream output) throws IOException;
    }

    /// Runs the program, and returns stdout as a string.
    ///
    /// @throws IOException if the program fails; the message contains the end of stderr
    String output() throws IOException {
        StringBuilder text = new StringBuilder();
        run(output -> text.append(new String(output.readAllBytes(), StandardCharsets.UTF_8)));
        return text.toString();
    }

    /// Runs the program to completion and discards stdout; throws on a non-zero exit code.
    void run() throws IOException {
        run(output -> output.transferTo(OutputStream.nullOutputStream()));
    }

    /// Runs the program with stdout redirected to a file.
    void runInto(Path file) throws IOException {
        run(ProcessBuilder.Redirect.to(file.toFile()), _ -> {});
    }

    /// Runs the program to completion while `reader` consumes stdout; throws on a non-zero exit code.
    void run(Reader reader) throws IOException {
        run(ProcessBuilder.Redirect.PIPE, reader);
    }

    /// Runs the program with stdout sent to `target`, and with this process's proxy settings. A non-zero exit code
    /// throws with the end of stderr.
    private void run(ProcessBuilder.Redirect target, Reader reader) throws IOException {
        Path stderrFile = Files.createTempFile("panal", ".err");
        try {
            ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(target);
            builder.environment().putAll(OutboundSettings.ofProcess().variables());
            builder.environment().put("LC_ALL", "C");
            builder.environment().put("DEBIAN_FRONTEND", "noninteractive");
            builder.redirectError(stderrFile.toFile());
            builder.redirectInput(Path.of("/dev/null").toFile());
            Process process = start(builder);
            try (InputStream output = process.getInputStream()) {
                reader.read(output);
                await(process);
            } finally {
                process.destroyForcibly();
            }
            if (process.exitValue() != 0) {
                throw failure("exit code " + process.exitValue(), Files.readString(stderrFile));
            }
        } finally {
            Files.deleteIfExists(stderrFile);
        }
    }

    /// Starts the process, and reports a failure as a tool missing from the host.
    private Process start(ProcessBuilder builder) throws IOException {
        try {
            return builder.start();
        } catch (IOException missing) {
            throw new IOException(PullText.IMAGE_NEEDS_PROGRAM.format(command.getFirst()), missing);
        }
    }

    /// Waits for the process to exit; throws after the timeout or on an interrupt.
    private void await(Process process) throws IOException {
        try {
            if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
                throw failure("no end after " + TIMEOUT_MINUTES + " minutes", "");
            }
        } catch (InterruptedException _) {
            throw Interrupts.failure(command.getFirst() + " was stopped");
        }
    }

    /// Creates the exception for a failed run, with the end of the program's stderr.
    private IOException failure(String reason, String stderr) {
        String stripped = stderr.strip();
        String tail = stripped.substring(Math.max(0, stripped.length() - STDERR_CHARACTERS_MAX));
        return new IOException("%s: %s: %s".formatted(command.getFirst(), reason, tail));
    }
}
