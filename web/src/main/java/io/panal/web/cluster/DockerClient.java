package io.panal.web.cluster;

import io.panal.client.engine.DaemonAddress;
import io.panal.http.HttpRefusal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Builds commands for this host's `docker` CLI, which opens shells in tasks.
///
/// @param path the directories to search, in the format of the environment variable `PATH`
public record DockerClient(String path) {
    /// Returns a `docker` command line with the host and TLS options for an engine, followed by the arguments.
    ///
    /// @throws HttpRefusal 409 if this host has no docker client
    public List<String> commandLine(DaemonAddress engine, List<String> arguments) throws HttpRefusal {
        List<String> line = new ArrayList<>(List.of(program().toString(), "--host", engine.name()));
        engine.tls().ifPresent(tls -> {
            line.add(tls.verify() ? "--tlsverify" : "--tls");
            addFile(line, "--tlscacert", tls.ca());
            addFile(line, "--tlscert", tls.certificate());
            addFile(line, "--tlskey", tls.key());
        });
        line.addAll(arguments);
        return line;
    }

    /// Appends an option with the file's path to a command line, if the file exists.
    private static void addFile(List<String> line, String option, Path file) {
        if (Files.exists(file)) {
            line.add(option);
            line.add(file.toString());
        }
    }

    /// Finds the `docker` executable on the search path.
    ///
    /// @throws HttpRefusal 409 if there is none
    private Path program() throws HttpRefusal {
        return Stream.of(path.split(":", -1))
                .map(folder -> Path.of(folder, "docker"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(
                        () -> new HttpRefusal(409, "this needs the docker client, which is not on the server's PATH"));
    }
}
