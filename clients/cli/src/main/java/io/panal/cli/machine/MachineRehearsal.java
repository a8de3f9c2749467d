package io.panal.cli.machine;

import io.panal.api.Hashes;
import io.panal.cli.Cli;
import io.panal.cli.command.Session.Streams;
import io.panal.kernel.crypto.OpenSsl;
import io.panal.kernel.disk.Directories;
import io.panal.machines.MachineWarmUp;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Runs the machine commands to fill the JVM's class cache, without creating a machine.
public final class MachineRehearsal {
    /// The sample command lines that are run to train the JVM's class cache.
    private static final List<List<String>> COMMANDS = List.of(
            List.of("machine", "ls"),
            List.of("machine", "ls", "-q"),
            List.of("machine", "env", "node1"),
            List.of("machine", "ssh", "node1", "true"),
            List.of("machine", "rm", "-y", "node1"),
            List.of("machine", "create", "--memory", "512m", "--cpus", "1", "node_1"));

    private MachineRehearsal() {}

    /// Trains the JVM's class cache by running sample machine commands and a TLS request in a temporary directory,
    /// discarding the output.
    public static void run() throws IOException {
        var directory = Files.createTempDirectory("panal-rehearsal");
        try {
            var variables = Map.of(
                    "PANAL_HOME", directory.toString(),
                    "MACHINE_STORAGE_PATH", directory.resolve("machines").toString());
            for (var command : COMMANDS) {
                var out = new PrintStream(new ByteArrayOutputStream(), false, StandardCharsets.UTF_8);
                new Cli(List.of(MachineCommand.command()))
                        .run(command, variables, new Streams(InputStream.nullInputStream(), out, out, false));
            }
            MachineWarmUp.run(directory);
            io.panal.cli.CommandWarmUp.runOverTls(directory);
            // A large upload is hashed by OpenSSL.
            if (OpenSsl.use()) {
                byte[] _ = Hashes.sha256().digest(new byte[1]);
            }
        } finally {
            for (Path file : Directories.list(directory)) {
                Files.delete(file);
            }
            Files.delete(directory);
        }
    }
}
