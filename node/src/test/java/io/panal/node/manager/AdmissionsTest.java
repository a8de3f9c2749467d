package io.panal.node.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.consensus.identity.Authority;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.link.Enrollment.Verdict;
import io.panal.consensus.log.Submission;
import io.panal.core.codec.Codec;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.node.swarm.MembershipFile;
import io.panal.node.swarm.Swarm;
import io.panal.node.swarm.SwarmEntry;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests which certificate a leader issues to a node that already has one.
class AdmissionsTest {
    private static final NodeName DEMOTED = new NodeName("demoted", NodeRole.MANAGER, "cluster");

    private final ClusterState state = new ClusterState();
    private final Set<Id<Node>> members = new HashSet<>();
    private final ManagerRuntime runtime = new ManagerRuntime(new Id<>("self"), state, new Members(), _ -> {});
    private final Admissions admissions = new Admissions(state, Optional.empty(), runtime, Optional::empty);

    private final class Members implements ManagerRuntime.Log {
        @Override
        public Optional<String> shortage() {
            return Optional.empty();
        }

        @Override
        public void submit(long term, byte[] entry, Consumer<Submission> outcome) {}

        @Override
        public void removeMember(Id<Node> node) {}

        @Override
        public boolean needs(Id<Node> node) {
            return members.contains(node);
        }
    }

    @BeforeEach
    void lead() {
        var order = new Swarm.Init("", "", new Swarm.DataPath("", 0), List.of(), 0, false, "active", Optional.empty());
        var details =
                new MembershipFile.Details("cluster", "self", true, "127.0.0.1:2377", "127.0.0.1:2377", "", List.of());
        state.apply(
                1,
                1,
                Codec.BINARY.write(new Batch(
                        Instant.EPOCH,
                        List.of(
                                new Change.Put(SwarmEntry.cluster(order, details, Authority.create(Instant.now()))),
                                new Change.Put(
                                        Node.admitted(new Id<>(DEMOTED.nodeId()), Node.Role.WORKER, "10.0.0.2"))))));
        runtime.led(1);
    }

    @AfterEach
    void close() {
        runtime.close();
    }

    /// A node with a worker's certificate erases its copy of the log; if it were one of two managers, the other
    /// could do nothing more.
    @Test
    void aDemotedNodeGetsAWorkersCertificateOnceItHasLeftTheLog() {
        members.add(new Id<>(DEMOTED.nodeId()));
        assertThat(admissions.renew(DEMOTED)).isInstanceOf(Verdict.Later.class);

        members.clear();
        assertThat(admissions.renew(DEMOTED))
                .isInstanceOfSatisfying(
                        Verdict.Admitted.class,
                        admitted -> assertThat(admitted.name().role()).isEqualTo(NodeRole.WORKER));
    }
}
