package io.panal.manager.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.JoinToken;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.LogDirectories;
import io.panal.consensus.log.Member;
import io.panal.core.manager.control.Command;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.kernel.time.Deadline;
import io.panal.manager.runtime.RawCalls.CallResponse;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the managers' port against an attacker who has the source code but is not, or is no longer, a swarm
/// member.
@Timeout(180)
@RequiresRoot
class ManagersPortTest {
    private static final long LATER_GENERATION = 99;

    @TempDir
    private Path directory;

    private Managers managers;
    private Managers.Member first;

    @BeforeEach
    void initialize() throws Exception {
        managers = new Managers(directory);
        first = managers.initialize();
    }

    @AfterEach
    void close() {
        managers.close();
    }

    private void demote(Identity node) throws InterruptedException {
        Node known = first.manager().view().nodes().require(id(node));
        Node.NodeSpec spec = known.spec();
        Managers.submitSuccessfully(
                first,
                new Command.UpdateNode(
                        known.id(),
                        known.meta().version().index(),
                        new Node.NodeSpec(spec.name(), spec.labels(), Node.Role.WORKER, spec.availability())));
    }

    private void remove(Identity node) throws InterruptedException {
        Managers.submitSuccessfully(first, new Command.RemoveNode(id(node), true));
    }

    private static Id<Node> id(Identity node) {
        return new Id<>(node.name().nodeId());
    }

    /// Returns the identity of a node that used the manager token once, and was removed before becoming a manager.
    private Identity enrollAndRemoveManager() throws Exception {
        Identity previous = managers.enroll(first, NodeRole.MANAGER);
        demote(previous);
        remove(previous);
        return previous;
    }

    private String generationStatement(long generation) {
        return "panal swarm generation %d of %s".formatted(generation, managers.cluster);
    }

    @Test
    void aGenerationWithoutProofIsIgnored() throws Exception {
        for (Identity claimant : List.of(enrollAndRemoveManager(), managers.enroll(first, NodeRole.MANAGER))) {
            try (var calls = new RawCalls(first.address(), Optional.of(claimant))) {
                for (byte[] proof : List.of(new byte[0], new byte[70], managers.ca.sign(generationStatement(1)))) {
                    CallResponse response = calls.call("Announce", RawCalls.announcement(LATER_GENERATION, proof));
                    assertThat(response.code()).isEqualTo(Status.Code.OK);
                }
            }
        }

        assertThat(first.excludedGenerations).isEmpty();
        assertThat(Managers.isLeader(first.manager())).isTrue();
    }

    @Test
    void aGenerationSignedByTheRootIsAcceptedFromAnyNode() throws Exception {
        try (var calls = new RawCalls(first.address(), Optional.of(enrollAndRemoveManager()))) {
            CallResponse _ = calls.call(
                    "Announce",
                    RawCalls.announcement(LATER_GENERATION, managers.ca.sign(generationStatement(LATER_GENERATION))));
        }

        assertThat(first.excludedGenerations).containsExactly(LATER_GENERATION);
    }

    @Test
    void aNodeThatIsNoManagerLearnsNoAddressesAndIsNotStored() throws Exception {
        Identity previous = enrollAndRemoveManager();
        try (var calls = new RawCalls(first.address(), Optional.of(previous))) {
            CallResponse response = calls.call("Announce", RawCalls.announcement(1, new byte[0]));

            var in = new DataInputStream(new ByteArrayInputStream(response.content()));
            assertThat(in.readLong()).isEqualTo(1);
            assertThat(in.readInt()).as("addresses").isZero();
            assertThat(in.readInt()).as("members, which it is none of").isEqualTo(1);
        }
        assertThat(first.manager().consensus().addresses())
                .doesNotContainKey(previous.name().nodeId());
    }

    @Test
    void everyCallChecksTheCallersRoleInTheState() throws Exception {
        Identity worker = managers.enroll(first, NodeRole.WORKER);
        Identity removedWorker = managers.enroll(first, NodeRole.WORKER);
        remove(removedWorker);
        Identity demoted = managers.enroll(first, NodeRole.MANAGER);
        demote(demoted);

        for (String call : List.of("Renew", "Session", "Stream", "Relay", "Forward", "Introduce", "Join", "Announce")) {
            assertRefused(Optional.empty(), call, "a certificate of this swarm is needed");
        }
        for (String call : List.of("Relay", "Forward", "Introduce", "Join", "Announce")) {
            assertRefused(Optional.of(worker), call, "for the swarm's managers only");
        }
        for (String call : List.of("Relay", "Forward", "Introduce", "Join")) {
            assertRefused(Optional.of(demoted), call, "node %s is not a manager of this swarm");
            assertRefused(Optional.of(enrollAndRemoveManager()), call, "node %s is not part of this swarm");
        }
        for (String call : List.of("Renew", "Session", "Stream")) {
            assertRefused(Optional.of(removedWorker), call, "node %s is not part of this swarm");
        }
    }

    private void assertRefused(Optional<Identity> caller, String call, String reason) throws Exception {
        try (var calls = new RawCalls(first.address(), caller)) {
            CallResponse response = calls.call(call, new byte[] {ManagerCalls.VERSION_REQUEST});
            assertThat(response.code()).as(call).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(response.reason())
                    .isEqualTo(reason.formatted(
                            caller.map(known -> known.name().nodeId()).orElse("")));
        }
    }

    @Test
    void aCallThatWasOpenedBeforeItsNodeWasRemovedIsNotCarriedOut() throws Exception {
        Identity patient = managers.enroll(first, NodeRole.MANAGER);
        try (var calls = new RawCalls(first.address(), Optional.of(patient))) {
            assertThat(calls.call("Forward", new byte[] {ManagerCalls.VERSION_REQUEST})
                            .code())
                    .isEqualTo(Status.Code.OK);
            RawCalls.OpenCall opened = calls.new OpenCall("panal.Link", "Forward");
            demote(patient);

            assertThat(opened.send(new byte[] {ManagerCalls.VERSION_REQUEST}).code())
                    .isEqualTo(Status.Code.PERMISSION_DENIED);
        }
    }

    @Test
    void theTokenIsCheckedBeforeTheRestOfARequestToJoin() throws Exception {
        var root = managers.ca.certificate();
        byte[] request = RawCalls.serialize(out -> {
            RawCalls.writeString(out, JoinToken.create(root, new SecureRandom()).toString());
            RawCalls.writeString(out, "no request for a certificate");
            RawCalls.writeString(out, "");
        });
        try (var calls = new RawCalls(first.address(), Optional.empty())) {
            CallResponse response = calls.call("Enroll", request);
            assertThat(new String(response.content(), StandardCharsets.UTF_8))
                    .contains("A valid join token is necessary to join this cluster");
        }
    }

    @Test
    void largeRequestsWithoutACertificateAreNotRead() throws Exception {
        try (var calls = new RawCalls(first.address(), Optional.empty())) {
            CallResponse response = calls.call("Enroll", new byte[20 << 10]);
            assertThat(response.code()).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(response.reason()).isEqualTo("a request to join may have at most 16 KiB");
            assertThat(calls.call("Enroll", new byte[1 << 20]).code()).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void anUntrustedClientThatOpensManyCallsIsDisconnected() throws Exception {
        try (var calls = new RawCalls(first.address(), Optional.empty())) {
            RawCalls.OpenCall oldest = calls.new OpenCall("panal.Link", "Enroll");
            for (int i = 0; i < 20; i++) {
                calls.new OpenCall("panal.Link", "Enroll").sendWithoutClosing(new byte[1]);
            }

            // gRPC flushes buffered messages only when a request ends.
            var _ = calls.call("Enroll", new byte[0]);
            Managers.await("the end of the call", () -> oldest.response().isPresent());
            assertThat(oldest.response().orElseThrow().reason()).contains("too many calls");
        }
    }

    @Test
    void compressedRequestsWithoutACertificateAreRefused() throws Exception {
        try (var calls = new RawCalls(first.address(), Optional.empty())) {
            CallResponse response = calls.callCompressed("Enroll", new byte[4 << 20]);

            assertThat(response.code()).isEqualTo(Status.Code.UNIMPLEMENTED);
        }
    }

    @Test
    void eachNodesOpenCallsHaveAMemoryLimit() throws Exception {
        Identity removed = managers.enroll(first, NodeRole.WORKER);
        Identity worker = managers.enroll(first, NodeRole.WORKER);
        remove(removed);
        byte[] large = new byte[4 << 20];
        try (var calls = new RawCalls(first.address(), Optional.of(removed));
                var others = new RawCalls(first.address(), Optional.of(worker))) {
            List<RawCalls.OpenCall> open = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                RawCalls.OpenCall call = calls.new OpenCall("panal.Link", "Enroll");
                call.sendWithoutClosing(large);
                open.add(call);
            }

            Managers.await(
                    "the end of some",
                    () -> open.stream().anyMatch(call -> call.response().isPresent()));
            assertThat(others.call("Enroll", large).reason()).isEqualTo("a request to join may have at most 16 KiB");
        }
    }

    @Test
    void theSwarmCanBeRecreatedFromTheLogOfAnExcludedManager() throws Exception {
        Managers.Member second = managers.join(first);
        Managers.Member third = managers.join(first);
        Identity worker = managers.enroll(first, NodeRole.WORKER);
        Managers.await(
                "the worker",
                () -> second.manager().view().nodes().find(id(worker)).isPresent());
        Path aside = directory.resolve("aside");

        // The swarm is recreated on the first manager; the second is informed, and its user recreates the swarm
        // there instead.
        first.manager().consensus().removeOthers();
        first.manager().close();
        first.start(new ManagerRole.StartMode.Restart());
        first.manager().announceAddress();
        Managers.await(
                "the word of it",
                () -> second.excludedGenerations.contains(2L) && third.excludedGenerations.contains(2L));
        second.manager().close();
        LogDirectories.archiveSupersededLog(second.logDirectory(), aside, 2);

        assertThat(LogDirectories.restoreSupersededLog(second.settings(), aside))
                .isTrue();
        second.excludedGenerations.clear();
        second.start(new ManagerRole.StartMode.Restart());
        second.manager().consensus().removeOthers();
        second.manager().close();
        second.start(new ManagerRole.StartMode.Restart());
        Managers.await("its lead", () -> Managers.isLeader(second.manager()));
        Managers.submitSuccessfully(second, new Command.ForceNewCluster(second.id(), second.address()));
        second.manager().announceAddress();

        Managers.await("the other's end", () -> !first.excludedGenerations.isEmpty());
        assertThat(second.excludedGenerations).isEmpty();
        assertThat(second.manager().view().nodes().find(id(worker))).isPresent();
        assertThat(Managers.isLeader(second.manager())).isTrue();
    }

    @Test
    void onlyALogThatWasPutAsideIsReopened() throws Exception {
        assertThat(LogDirectories.restoreSupersededLog(first.settings(), directory.resolve("aside")))
                .isFalse();
    }

    /// Verifies that a demotion completes only after the node has left the Raft group, even if the node was the
    /// leader. The user may shut the node down right afterwards.
    @Test
    void aDemotionReturnsOnlyAfterTheNodeLostItsVoteEvenIfItWasLeader() throws Exception {
        Managers.Member second = managers.join(first);
        assertThat(second.manager().catchUp(Managers.TIMEOUT)).isTrue();
        Node node = first.manager().view().nodes().require(first.id());

        Managers.submitSuccessfully(
                second,
                new Command.UpdateNode(
                        node.id(),
                        node.meta().version().index(),
                        node.withRole(Node.Role.WORKER).spec()));
        first.manager().close();

        assertThat(second.manager().consensus().members()).hasSize(1);
        assertThat(second.manager().catchUp(Managers.TIMEOUT)).isTrue();
    }

    @Test
    void anUnreachableJoiningManagerDelaysADemotionOnlyTemporarily() throws Exception {
        Managers.Member second = managers.join(first);
        Consensus log = first.manager().consensus();
        Thread.ofVirtual()
                .start(new FutureTask<>(() -> log.addMember(new Member("gone.1", "127.0.0.1:1"), log.newestKey())));
        Managers.await("the addition", () -> !log.voters().isSettled());
        Node node = first.manager().view().nodes().require(second.id());
        var demotion = new Command.UpdateNode(
                node.id(),
                node.meta().version().index(),
                node.withRole(Node.Role.WORKER).spec());

        assertThat(first.manager().submit(demotion, Duration.ofSeconds(5)).toString())
                .contains("keep it running");

        Deadline end = Deadline.after(Duration.ofSeconds(50));
        while (!first.manager()
                .state()
                .await(view -> !ManagerRuntime.isLeaving(node.id(), view), Duration.ofSeconds(1))) {
            assertThat(first.manager().catchUp(Managers.TIMEOUT)).isTrue();
            assertThat(end.isOver()).as("the demotion still waits").isFalse();
        }
        assertThat(log.members()).hasSize(1);
    }
}
