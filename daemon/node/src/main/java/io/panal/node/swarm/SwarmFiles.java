package io.panal.node.swarm;

import io.panal.api.codec.Codec;
import io.panal.consensus.identity.CertificateFiles;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.log.LogDirectories;
import io.panal.core.engine.InitSettings;
import io.panal.core.member.Intent;
import io.panal.kernel.disk.DurableFile;
import io.panal.node.swarm.MembershipFile.Details;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The files of this node's swarm membership in `DATA/swarm`: details, certificates, Raft log and pending
/// operation.
record SwarmFiles(Path directory, MembershipFile membershipFile, CertificateFiles certificates) {
    /// A membership operation in progress, such as a join or leave, stored so that a restarted daemon can complete
    /// or undo the operation.
    ///
    /// @param settings the settings of `--force-new-cluster`
    /// @param otherHost the address of the host that has this node's identity
    record StoredIntent(Intent kind, InitSettings settings, String otherHost) {
        StoredIntent(Intent kind) {
            this(kind, InitSettings.NONE, "");
        }
    }

    SwarmFiles(Path directory) {
        this(
                directory,
                new MembershipFile(directory.resolve("seat")),
                new CertificateFiles(directory.resolve("certificates")));
    }

    /// Returns the directory of the Raft log.
    Path log() {
        return directory.resolve("raft");
    }

    /// Returns the directory that archives this node's Raft log after another manager's `--force-new-cluster` has
    /// excluded this node.
    Path previousLog() {
        return directory.resolve("raft-former");
    }

    /// Returns the directory that archives a damaged Raft log, which this manager has replaced with the other
    /// managers' state.
    Path damagedLog() {
        return directory.resolve("raft-damaged");
    }

    /// Returns the directory to which Docker's swarm files are moved.
    Path dockerArchiveDirectory() {
        return directory.resolveSibling("swarm-of-docker");
    }

    /// Returns whether the directory holds Docker's swarm files instead of Panal's. Docker 28.5 writes
    /// `docker-state.json` on managers and workers.
    boolean belongToDocker() {
        return Files.exists(directory.resolve("docker-state.json")) && !Files.exists(membershipFile.path());
    }

    /// Reads this node's stored swarm IDs and addresses; empty if missing or unreadable.
    Optional<Details> tryLoadDetails() {
        try {
            return membershipFile.load();
        } catch (IOException | Codec.Malformed reportedAtStart) {
            return Optional.empty();
        }
    }

    /// Reads the unfinished membership operation, such as a join or leave, from disk.
    StoredIntent intent() throws IOException {
        return file("intent")
                .load()
                .map(bytes -> Codec.JSON.read(bytes, StoredIntent.class))
                .orElse(new StoredIntent(Intent.NONE));
    }

    /// Persists the membership operation in progress, such as a join; `NONE` deletes the record.
    void save(StoredIntent intent) throws IOException {
        if (intent.kind() == Intent.NONE) {
            file("intent").remove();
        } else {
            file("intent").save(Codec.JSON.write(intent));
        }
    }

    /// Stores the credentials and the membership details, so that the node stays in the swarm after a restart.
    void save(Details details, Credentials credentials) throws IOException {
        certificates.save(credentials);
        membershipFile.save(details);
    }

    /// Clears the Raft log and the certificates for a new swarm. An existing log is kept with the keys in
    /// `swarm-before-TIME`. The node's ID stays, so that a failed restore can be retried.
    void archiveLog() throws IOException {
        if (LogDirectories.exists(log())) {
            Path aside = Files.createDirectories(
                    directory.resolveSibling("swarm-before-" + Instant.now().getEpochSecond()));
            for (String name : List.of("certificates", "raft")) {
                LogDirectories.archiveLog(directory.resolve(name), aside.resolve(name));
            }
            if (Files.exists(membershipFile.path())) {
                Files.copy(membershipFile.path(), aside.resolve("seat"), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        LogDirectories.erase(log());
        certificates.remove();
    }

    /// Deletes all Raft logs, the membership file and the certificates. Only the record of the operation in
    /// progress, such as a leave, stays.
    void delete() throws IOException {
        for (Path log : List.of(log(), previousLog(), damagedLog())) {
            LogDirectories.erase(log);
        }
        file("seat").remove();
        certificates.remove();
    }

    /// Returns the named crash-safe file in the swarm directory.
    private DurableFile file(String name) {
        return new DurableFile(directory.resolve(name));
    }
}
