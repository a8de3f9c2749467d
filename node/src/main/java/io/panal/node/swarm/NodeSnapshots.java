package io.panal.node.swarm;

import io.panal.consensus.link.ByteStream;
import io.panal.core.codec.Codec;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Secret;
import io.panal.core.text.Printable;
import io.panal.volumes.backup.Backup;
import io.panal.volumes.backup.Repository;
import io.panal.volumes.backup.Restic;
import io.panal.volumes.backup.VolumeBackups;
import java.io.IOException;
import java.util.List;

/// Asks another node for a volume's snapshots, which only it can see if the repository is a directory.
final class NodeSnapshots {
    static final String KIND = "snapshots";

    /// The newest ones that fit into one message.
    private static final int MOST = 2000;

    /// @param repository the secret's content, base 64
    private record Question(String secret, String repository, String volume) {}

    /// @param error empty if the repository was read
    record Answer(List<Backup> backups, String error) {
        Answer {
            backups = List.copyOf(backups);
            error = Printable.line(error);
        }
    }

    private NodeSnapshots() {}

    static List<Backup> ask(SwarmNode swarm, Id<Node> node, Secret secret, String volume)
            throws IOException, InterruptedException {
        var question = new Question(secret.spec().name(), secret.spec().data(), volume);
        try (ByteStream stream = swarm.open(node, KIND, Codec.BINARY.write(question))) {
            Answer answer = NodeAnswers.receive(stream, Answer.class);
            if (!answer.error().isEmpty()) {
                throw new IOException(answer.error());
            }
            return answer.backups();
        }
    }

    /// Serves a manager.
    static void answer(Restic.Setup setup, byte[] request, ByteStream stream) throws IOException, InterruptedException {
        Question question = Codec.BINARY.read(request, Question.class);
        Answer answer;
        try (var restic = new Restic(Repository.decoded("secret " + question.secret(), question.repository()), setup)) {
            List<Backup> all = VolumeBackups.list(restic, question.volume());
            answer = new Answer(all.subList(Math.max(0, all.size() - MOST), all.size()), "");
        } catch (IOException failed) {
            answer = new Answer(List.of(), String.valueOf(failed.getMessage()));
        }
        stream.send(Codec.BINARY.write(answer));
        stream.end();
    }
}
