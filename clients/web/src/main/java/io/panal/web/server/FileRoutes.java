package io.panal.web.server;

import io.panal.api.reason.RefusalText;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.web.http.JsonRecords;
import io.panal.web.play.MachineFiles;
import io.panal.web.play.PlaySession;
import java.io.IOException;
import java.io.OutputStream;

/// The HTTP endpoints that read, write and delete files in playground machines. Programs inside the machine access
/// the files, so no path can reach the host's files.
record FileRoutes(SessionAccess gate) implements RouteGroup {
    /// The URL pattern for accessing the files of a playground machine.
    private static final String FILES_PATH = "/api/sessions/{key}/machines/{name}/files";

    @Override
    public void register(Router router) {
        router.on("GET", FILES_PATH, this::read)
                .on("PUT", FILES_PATH, this::write)
                .on("DELETE", FILES_PATH, this::delete);
    }

    /// Returns the file accessor for the playground machine named in the URL.
    private MachineFiles files(Call call) throws IOException {
        PlaySession session = gate.session(call);
        return new MachineFiles(session.shell(), session.machine(call.name("name")));
    }

    /// Returns the query parameter `path`.
    ///
    /// @throws HttpRefusal 400 unless the value is an absolute path
    private static String requireAbsolutePath(Call call) throws HttpRefusal {
        String path = call.query().text("path");
        if (!path.startsWith("/") || path.indexOf('\0') >= 0) {
            throw new HttpRefusal(400, "\"path\" must be the absolute path of a file or directory");
        }
        return path;
    }

    /// Responds with a directory's listing as JSON, or with a file's content as a download.
    private void read(Call call) throws IOException {
        String path = requireAbsolutePath(call);
        MachineFiles files = files(call);
        if (files.isDirectory(path)) {
            JsonRecords.respond(call.exchange(), 200, files.list(path));
            return;
        }
        String name = path.substring(path.lastIndexOf('/') + 1).replaceAll("[^A-Za-z0-9._-]", "_");
        // Prevents students' files from being shown as pages of this server.
        call.exchange().responseHeader("Content-Disposition", "attachment; filename=\"%s\"".formatted(name));
        try (OutputStream target = call.exchange().stream(200, "application/octet-stream")) {
            files.read(path, target);
        }
    }

    /// Stores the request body as a file in a playground machine.
    private void write(Call call) throws IOException {
        String length = call.exchange().header("Content-Length").orElse("0");
        if (length.length() > 18 || Long.parseLong(length) > MachineFiles.FILE_BYTES_MAX) {
            throw new HttpRefusal(413, RefusalText.FILE_TOO_LARGE.format(MachineFiles.FILE_BYTES_MAX >> 20));
        }
        files(call).write(requireAbsolutePath(call), call.exchange().body());
        call.exchange().respondEmpty(204);
    }

    /// Deletes the requested file or directory tree in a playground machine.
    private void delete(Call call) throws IOException {
        files(call).delete(requireAbsolutePath(call));
        call.exchange().respondEmpty(204);
    }
}
