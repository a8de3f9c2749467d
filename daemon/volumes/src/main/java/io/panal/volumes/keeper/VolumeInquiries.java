package io.panal.volumes.keeper;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.codec.Since;
import io.panal.api.model.Volume;
import io.panal.api.text.Printable;
import io.panal.containers.specification.Volumes;
import io.panal.core.volume.DerivedNames;
import io.panal.kernel.system.FileTrees;
import io.panal.volumes.backup.Backup;
import io.panal.volumes.backup.BackupListing;
import io.panal.volumes.backup.Repository;
import io.panal.volumes.backup.RepositorySeries;
import io.panal.volumes.backup.Restic;
import io.panal.volumes.backup.VolumeBackups;
import io.panal.volumes.docker.VolumeCarrier;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;

/// Responds to a manager's queries for data that only this node has: a volume's local copies, the snapshots in a
/// local repository directory, and Docker's volumes.
public record VolumeInquiries(Volumes volumes, Restic.Setup setup, VolumeCarrier carrier) {
    /// The message type of a manager's volume queries on a connection between nodes.
    public static final String KIND = "volumes";

    /// The maximum number of backups listed in a response, so that the response fits into a single message. The
    /// newest backups are listed.
    private static final int BACKUPS_MAX = 2000;

    /// A manager's query to a node about volumes, serialized under the simple name of the case.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface Question {}

    /// Asks for the restic snapshots of a volume.
    ///
    /// @param secret the name of the repository's secret, for messages
    /// @param repository the settings of the volume's own repository, in Base64
    public record Snapshots(String volume, String secret, String repository) implements Question {
        /// Lists the volume's snapshots by running restic on this node, oldest first.
        public BackupListing read(Restic.Setup setup) throws IOException, InterruptedException {
            return new RepositorySeries(Repository.fromBase64("secret " + secret, repository), setup)
                    .list(VolumeBackups.tag(volume));
        }
    }

    /// Asks for a node's non-empty copies of a volume, including moved and replaced copies.
    public record Copies(String volume) implements Question {}

    /// Asks a node to hand a volume over between Docker and Panal, or to list Docker's volumes if `carry` is
    /// empty. See [VolumeCarrier#respond].
    public record OfDocker(Optional<VolumeCarrier.Carry> carry) implements Question {}

    /// Describes a non-empty copy of a volume on this node: the current copy, or an old copy kept after a move or
    /// replacement.
    ///
    /// @param kind the word `moved` or `replaced` for an old copy; empty for the copy with the volume's own name
    /// @param writtenAt the time of the latest change to a file
    /// @param retiredAt the time at which an old copy went out of use; 1970-01-01 for the copy with the volume's
    ///     own name
    public record Copy(String name, String kind, long sizeBytes, Instant writtenAt, Instant retiredAt) {
        public Copy {
            name = Printable.line(name);
            kind = Printable.line(kind);
        }
    }

    /// A node's response to a query about volumes, in which only the requested part is filled.
    ///
    /// @param error the error message; empty after success
    /// @param docker the result of an [OfDocker] query
    /// @param unreadable the short IDs of the snapshots that cannot be read
    public record Response(
            List<Backup> backups,
            List<Copy> copies,
            String error,
            Optional<VolumeCarrier.Response> docker,
            @Since("0.5.0") List<String> unreadable) {
        public Response {
            backups = List.copyOf(backups);
            copies = List.copyOf(copies);
            error = Printable.line(error);
            unreadable = unreadable.stream().map(Printable::line).toList();
        }

        /// Returns the result of a query about Docker's volumes.
        ///
        /// @throws IOException if the response has no such result
        public VolumeCarrier.Response requireDocker() throws IOException {
            return docker.orElseThrow(() -> new IOException("it said nothing about Docker"));
        }
    }

    /// Executes a manager's query on this node. An I/O failure is returned as the response's error.
    public Response respond(Question question) throws InterruptedException {
        try {
            return switch (question) {
                case Snapshots snapshots -> {
                    BackupListing listing = snapshots.read(setup);
                    List<Backup> all = listing.backups();
                    yield new Response(
                            all.subList(Math.max(0, all.size() - BACKUPS_MAX), all.size()),
                            List.of(),
                            "",
                            Optional.empty(),
                            listing.unreadable());
                }
                case Copies(String volume) -> new Response(List.of(), copies(volume), "", Optional.empty(), List.of());
                case OfDocker(var carry) ->
                    new Response(List.of(), List.of(), "", Optional.of(carrier.respond(carry)), List.of());
            };
        } catch (IOException failed) {
            return new Response(List.of(), List.of(), String.valueOf(failed.getMessage()), Optional.empty(), List.of());
        }
    }

    /// Lists this node's non-empty copies of a volume, including old copies left by a move or a replacement.
    private List<Copy> copies(String volume) throws IOException {
        List<Copy> copies = new ArrayList<>();
        for (String name : VolumeCopies.names(volumes.root())) {
            Matcher aside =
                    DerivedNames.COPY_SUFFIX.matcher(name.startsWith(volume) ? name.substring(volume.length()) : "");
            boolean isAside = aside.matches();
            if ((isAside || name.equals(volume)) && VolumeCopies.content(volumes, name) == Volume.Content.FILLED) {
                Path data = VolumeCopies.data(volumes, name);
                copies.add(new Copy(
                        name,
                        isAside ? aside.group(1) : "",
                        FileTrees.sizeBytes(data),
                        FileTrees.modifiedAt(data),
                        isAside ? VolumeCopies.NAME_TIMESTAMP.parse(aside.group(2), Instant::from) : Instant.EPOCH));
            }
        }
        return copies;
    }
}
