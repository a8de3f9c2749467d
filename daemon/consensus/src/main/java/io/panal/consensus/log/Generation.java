package io.panal.consensus.log;

import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.raftlog.LogProtoUtils;

/// The generation of the Raft log, which increases each time the swarm is recreated from one manager.
///
/// Each generation has a separate Raft group ID, so managers of a previous generation can neither be elected in
/// the new generation nor write there, even as a majority.
///
/// @param number the generation's number, from 1
record Generation(long number) {
    /// Loads the Raft log's generation number, which starts at 1 and increases whenever the swarm is recreated
    /// from one manager. Also completes the renaming of the log's directory, if a recreation was interrupted.
    static Generation load(ConsensusSettings settings) throws IOException {
        Optional<byte[]> saved = new DurableFile(settings.generationFile()).load();
        var generation = new Generation(saved.map(bytes -> Long.parseLong(new String(bytes, StandardCharsets.UTF_8)))
                .orElse(1L));
        generation.renameLogDirectory(settings);
        return generation;
    }

    /// Derives the Raft group ID from the cluster ID and the log's generation number. A swarm that is recreated
    /// from one manager therefore gets a new Raft group.
    RaftGroupId group(String clusterId) {
        String name = number == 1 ? clusterId : clusterId + "/" + number;
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
    }

    /// Writes the generation number, which counts the swarm's recreations, to the Raft member's directory.
    void save(ConsensusSettings settings) throws IOException {
        new DurableFile(settings.generationFile()).save(Long.toString(number).getBytes(StandardCharsets.UTF_8));
    }

    /// Marks a Raft log as obsolete, because the swarm was recreated without this manager. Stores the swarm's new
    /// generation number in the log's directory.
    static void markSuperseded(Path directory, long newGeneration) throws IOException {
        supersededMarker(directory).save(Long.toString(newGeneration).getBytes(StandardCharsets.UTF_8));
    }

    /// Makes this manager's closed Raft log authoritative again, after the swarm was recreated from another
    /// manager. Gives the log a higher generation number than the recreated swarm has.
    ///
    /// The recreated swarm then causes no manager to stop, and that swarm's members are not contacted. Idempotent
    /// until the swarm is recreated again.
    ///
    /// @return false if the log was not superseded
    static boolean raiseAboveSuccessor(ConsensusSettings settings) throws IOException {
        Optional<byte[]> by = supersededMarker(settings.directory()).load();
        if (by.isEmpty()) {
            return false;
        }
        long above = Long.parseLong(new String(by.get(), StandardCharsets.UTF_8)) + 1;
        if (above > load(settings).number()) {
            var regained = new Generation(above);
            regained.save(settings);
            regained.renameLogDirectory(settings);
        }
        return true;
    }

    /// Returns the marker file that records that the swarm was recreated without this log.
    private static DurableFile supersededMarker(Path directory) {
        return new DurableFile(directory.resolve("overtaken"));
    }

    /// Recreates the Raft group with this manager as the only member, and increments the log's generation number.
    /// The log must be closed. A crash midway leaves a leaderless log of the new generation, from which the swarm
    /// can be recreated again.
    ///
    /// @param index the index of the membership change, higher than that of all other changes in the log
    void advanceAsSoleMember(ConsensusSettings settings, RaftPeer self, long term, long index) throws IOException {
        var next = new Generation(number + 1);
        next.save(settings);
        next.renameLogDirectory(settings);
        var alone = ServerImplUtils.newRaftConfiguration(List.of(self), List.of(), index, List.of(), List.of());
        new DurableFile(next.directory(settings).resolve("current").resolve("raft-meta.conf"))
                .write(LogProtoUtils.toLogEntryProto(alone, term, index).toByteArray());
        supersededMarker(settings.directory()).remove();
    }

    /// Carries the existing Raft log over into a recreated swarm, by renaming the log's directory to the new Raft
    /// group ID if needed.
    private void renameLogDirectory(ConsensusSettings settings) throws IOException {
        if (Files.exists(directory(settings)) || !Files.exists(settings.logDirectory())) {
            return;
        }
        List<Path> previous = Directories.list(settings.logDirectory()).stream()
                .filter(Files::isDirectory)
                .toList();
        if (previous.size() == 1) {
            Files.move(previous.getFirst(), directory(settings), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /// Returns the directory in which Ratis stores the Raft log. Each recreation of the swarm (a generation) has a
    /// separate directory.
    Path directory(ConsensusSettings settings) {
        return settings.logDirectory()
                .resolve(group(settings.clusterId()).getUuid().toString());
    }
}
