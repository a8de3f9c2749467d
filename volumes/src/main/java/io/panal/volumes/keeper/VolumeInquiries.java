package io.panal.volumes.keeper;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.containers.specification.Volumes;
import io.panal.core.model.Volume;
import io.panal.core.text.Printable;
import io.panal.core.volume.DerivedNames;
import io.panal.kernel.system.FileTrees;
import io.panal.volumes.backup.Backup;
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

/// Answers what only this node knows about a volume: its local copies, and its snapshots if the repository is a
/// directory.
public record VolumeInquiries(Volumes volumes, Restic.Setup setup, VolumeCarrier carrier) {
    public static final String KIND = "volumes";

    /// The newest backups that fit into one message.
    private static final int BACKUPS_MAX = 2000;

    /// What a manager asks.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface Question {}

    /// @param secret its name, for messages
    /// @param repository the volume's own repository, in base 64
    public record Snapshots(String volume, String secret, String repository) implements Question {
        public List<Backup> read(Restic.Setup setup) throws IOException, InterruptedException {
            return new RepositorySeries(Repository.fromBase64("secret " + secret, repository), setup)
                    .list(VolumeBackups.tag(volume));
        }
    }

    public record Copies(String volume) implements Question {}

    /// See [VolumeCarrier#respond].
    public record OfDocker(Optional<VolumeCarrier.Carry> carry) implements Question {}

    /// A local volume with files.
    ///
    /// @param kind `moved`, `replaced`, or empty if it has the volume's own name
    /// @param writtenAt the latest change of a file
    /// @param retiredAt the epoch if it has the volume's own name
    public record Copy(String name, String kind, long sizeBytes, Instant writtenAt, Instant retiredAt) {
        public Copy {
            name = Printable.line(name);
            kind = Printable.line(kind);
        }
    }

    /// @param error empty if the node has answered
    public record Response(List<Backup> backups, List<Copy> copies, String error, Optional<VolumeCarrier.Response> docker) {
        public Response {
            backups = List.copyOf(backups);
            copies = List.copyOf(copies);
            error = Printable.line(error);
        }

        public VolumeCarrier.Response requireDocker() throws IOException {
            return docker.orElseThrow(() -> new IOException("it said nothing about Docker"));
        }
    }

    public Response respond(Question question) throws InterruptedException {
        try {
            return switch (question) {
                case Snapshots snapshots -> {
                    List<Backup> all = snapshots.read(setup);
                    yield new Response(
                            all.subList(Math.max(0, all.size() - BACKUPS_MAX), all.size()), List.of(), "", Optional.empty());
                }
                case Copies(String volume) -> new Response(List.of(), copies(volume), "", Optional.empty());
                case OfDocker(var carry) -> new Response(List.of(), List.of(), "", Optional.of(carrier.respond(carry)));
            };
        } catch (IOException failed) {
            return new Response(List.of(), List.of(), String.valueOf(failed.getMessage()), Optional.empty());
        }
    }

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
