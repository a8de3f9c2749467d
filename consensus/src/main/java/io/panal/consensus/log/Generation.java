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
    /// Loads the stored generation, by default 1, and completes an interrupted rename of the log's directory.
    static Generation load(ConsensusSettings settings) throws IOException {
        Optional<byte[]> saved = new DurableFile(settings.generationFile()).load();
        var generation = new Generation(saved.map(bytes -> Long.parseLong(new String(bytes, StandardCharsets.UTF_8)))
                .orElse(1L));
        generation.renameLogDirectory(settings);
        return generation;
    }

    RaftGroupId group(String clusterId) {
        String name = number == 1 ? clusterId : clusterId + "/" + number;
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
    }

    void save(ConsensusSettings settings) throws IOException {
        new DurableFile(settings.generationFile()).save(Long.toString(number).getBytes(StandardCharsets.UTF_8));
    }

    /// Records in a log's directory that the swarm was recreated without this log, as the given generation.
    static void markSuperseded(Path directory, long newGeneration) throws IOException {
        supersededMarker(directory).save(Long.toString(newGeneration).getBytes(StandardCharsets.UTF_8));
    }

    /// Raises a closed log's generation above the generation that superseded the log, so that the other generation
    /// stops no manager and its members are not contacted. Idempotent until the swarm is recreated.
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

    private static DurableFile supersededMarker(Path directory) {
        return new DurableFile(directory.resolve("overtaken"));
    }

    /// Converts the closed log to the next generation with one member. A crash in between leaves a leaderless log
    /// of the next generation, from which the swarm can be recreated again.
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

    /// Renames the log's directory from the previous generation's group ID to this generation's group ID, if
    /// needed.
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

    Path directory(ConsensusSettings settings) {
        return settings.logDirectory()
                .resolve(group(settings.clusterId()).getUuid().toString());
    }
}
