package io.panal.core.manager.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.codec.Since;
import io.panal.core.model.Certificate;
import io.panal.core.model.Cluster;
import io.panal.core.model.Config;
import io.panal.core.model.Deployment;
import io.panal.core.model.Guest;
import io.panal.core.model.Id;
import io.panal.core.model.Issuer;
import io.panal.core.model.MovingAddress;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.Secret;
import io.panal.core.model.SentAlerts;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.SwarmBackupState;
import io.panal.core.model.User;
import io.panal.core.model.UserAuthority;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A command for the leader. The sender creates all ids, secrets and certificates, because core has no random
/// numbers.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Command {
    /// Creates the swarm with this node as its only manager. This is the first command of every swarm.
    record CreateCluster(Cluster cluster, Node self) implements Command {}

    /// Continues the swarm with this node as its only manager (`docker swarm init --force-new-cluster`).
    ///
    /// @param managerAddress host:port at which later managers reach this one
    record ForceNewCluster(Id<Node> self, String managerAddress) implements Command {}

    /// @param version the version of the cluster object on which the spec is based
    /// @param fresh replacements for present keys
    /// @param backup a backup that has just ended. A leader of release 0.2.0 ignores it, and at worst makes
    ///     another
    record UpdateCluster(
            long version, Cluster.ClusterSpec spec, FreshKeys fresh, Optional<SwarmBackupState.Attempt> backup)
            implements Command {
        public UpdateCluster(long version, Cluster.ClusterSpec spec, FreshKeys fresh) {
            this(version, spec, fresh, Optional.empty());
        }
    }

    /// @param tokens the new join tokens; an empty text keeps the present one
    /// @param rotation a change to another root certificate
    /// @param unlockKey the new key, if managers are locked
    record FreshKeys(Cluster.JoinTokens tokens, Optional<Cluster.Rotation> rotation, Optional<String> unlockKey) {}

    /// Adds a node that presented a valid token. The id is the name in its certificate.
    ///
    /// @param arrival what the node reported about itself; if empty, it reports this in its first session
    record AdmitNode(Id<Node> id, Node.Role role, String address, Optional<Node.JoinInfo> arrival) implements Command {}

    /// Stores the address of a manager that asks for a vote.
    ///
    /// @param managerAddress host:port at which the other managers reach it
    record EnlistMember(Id<Node> id, String managerAddress) implements Command {}

    /// A node's host shuts down, with all its containers.
    record PartNode(Id<Node> id) implements Command {}

    /// Records that a node's daemon stops in order, while its containers keep running.
    record AnnounceStop(Id<Node> id) implements Command {}

    /// A node leaves the swarm (`docker swarm leave`).
    record FarewellNode(Id<Node> id) implements Command {}

    record UpdateNode(Id<Node> id, long version, Node.NodeSpec spec) implements Command {}

    /// @param force removes the node even if it is not down
    record RemoveNode(Id<Node> id, boolean force) implements Command {}

    /// @param registryAuth base 64, as the client sent it; empty if none
    /// @param managerDigest the image's digest, as in [io.panal.core.model.Revision]
    /// @param deployment empty from release 0.1.0
    record CreateService(
            Id<Service> id,
            ServiceSpec spec,
            String registryAuth,
            String managerDigest,
            Optional<Deployment> deployment)
            implements Command {
        public CreateService(Id<Service> id, ServiceSpec spec, String registryAuth) {
            this(id, spec, registryAuth, "", Optional.empty());
        }

        public CreateService withManagerDigest(String digest) {
            return new CreateService(id, spec, registryAuth, digest, deployment);
        }

        public CreateService withDeployment(Deployment next) {
            return new CreateService(id, spec, registryAuth, managerDigest, Optional.of(next));
        }
    }

    /// @param version the version of the service on which the spec is based
    /// @param rollback whether to return to the previous spec; `spec` is then ignored
    record UpdateService(
            Id<Service> id,
            long version,
            ServiceSpec spec,
            boolean rollback,
            String registryAuth,
            String managerDigest,
            Optional<Deployment> deployment,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean isScale)
            implements Command {
        /// Marks a request that may come from `service scale`, so that its count is meant even if it is unchanged.
        public UpdateService withScale(boolean mayBeScale) {
            return new UpdateService(id, version, spec, rollback, registryAuth, managerDigest, deployment, mayBeScale);
        }

        public UpdateService(Id<Service> id, long version, ServiceSpec spec, boolean rollback, String registryAuth) {
            this(id, version, spec, rollback, registryAuth, "", Optional.empty(), false);
        }

        public UpdateService withManagerDigest(String digest) {
            return new UpdateService(id, version, spec, rollback, registryAuth, digest, deployment, isScale);
        }

        public UpdateService withDeployment(Deployment next) {
            return new UpdateService(
                    id, version, spec, rollback, registryAuth, managerDigest, Optional.of(next), isScale);
        }
    }

    /// @param deployment the deployment that prunes it
    record RemoveService(Id<Service> id, Optional<Deployment> deployment) implements Command {
        public RemoveService(Id<Service> id) {
            this(id, Optional.empty());
        }
    }

    /// Returns a whole stack to a recorded release, or changes nothing.
    @Since("0.3.0")
    record RollBackStack(String stack, int release, Deployment deployment) implements Command {}

    /// Spreads tasks over the nodes again.
    ///
    /// @param ids the services whose tasks may move; empty for all
    record RebalanceServices(List<Id<Service>> ids) implements Command {
        public RebalanceServices {
            ids = List.copyOf(ids);
        }
    }

    record CreateNetwork(Id<Network> id, Network.NetworkSpec spec) implements Command {}

    record RemoveNetwork(Id<Network> id) implements Command {}

    /// Attaches a container that a user started with `docker run` to a network. If the node repeats the command,
    /// the later id replaces the earlier one.
    ///
    /// @param network its name or id
    /// @param names the names of the container; its own name comes first
    /// @param address the requested address, without prefix length; empty for any
    /// @param disablesIpv6 whether it has no use for such an address
    record HostGuest(
            Id<Guest> id,
            Id<Node> node,
            String container,
            String network,
            List<String> names,
            String address,
            boolean disablesIpv6)
            implements Command {
        public HostGuest {
            names = List.copyOf(names);
        }

        public HostGuest(
                Id<Guest> id, Id<Node> node, String container, String network, List<String> names, String address) {
            this(id, node, container, network, names, address, false);
        }
    }

    /// Removes containers of a node from their networks. Unknown ids are ignored.
    record DropGuests(Id<Node> node, List<Id<Guest>> ids) implements Command {
        public DropGuests {
            ids = List.copyOf(ids);
        }
    }

    /// @param name the volume's name
    record ChangeVolume(String name, VolumeRequest request) implements Command {}

    record CreateSecret(Id<Secret> id, Secret.SecretSpec spec) implements Command {}

    /// Never changes the content.
    ///
    /// @param alerts the sent alerts, only from the leader itself; empty keeps the stored ones
    record UpdateSecret(Id<Secret> id, long version, Map<String, String> labels, Optional<SentAlerts> alerts)
            implements Command {
        public UpdateSecret(Id<Secret> id, long version, Map<String, String> labels) {
            this(id, version, labels, Optional.empty());
        }
    }

    /// @param isPruned whether a deployment removes it, so that its stack's history may keep it
    record RemoveSecret(Id<Secret> id, boolean isPruned) implements Command {
        public RemoveSecret(Id<Secret> id) {
            this(id, false);
        }
    }

    record CreateConfig(Id<Config> id, Config.ConfigSpec spec) implements Command {}

    /// Changes only the labels.
    record UpdateConfig(Id<Config> id, long version, Map<String, String> labels) implements Command {}

    /// @param isPruned whether a deployment removes it, so that its stack's history may keep it
    record RemoveConfig(Id<Config> id, boolean isPruned) implements Command {
        public RemoveConfig(Id<Config> id) {
            this(id, false);
        }
    }

    /// @param address the leader chooses its router id
    /// @param foreignRouterIds those of the hosts' own keepalived
    @Since("0.3.0")
    record AddAddress(MovingAddress address, List<Integer> foreignRouterIds) implements Command {
        public AddAddress {
            foreignRouterIds = List.copyOf(foreignRouterIds);
        }
    }

    record RemoveAddress(String address) implements Command {}

    record CreateIssuer(Issuer issuer) implements Command {}

    /// Replaces and deletes records. Each has the version on which it is based.
    record StoreCertificates(List<Certificate> put, List<Certificate> gone) implements Command {
        public StoreCertificates {
            put = List.copyOf(put);
            gone = List.copyOf(gone);
        }
    }

    /// Creates or replaces a user.
    ///
    /// @param version the version of the record that it replaces; 0 for a new one
    record PutUser(User user, long version) implements Command {}

    /// Stores the authority; if there is one, only adds the hosts to it.
    ///
    /// @param replaced the certificate of an authority that gives way to this one, and passes its hosts on
    record PutUserAuthority(
            UserAuthority authority, @Since("0.3.0") Optional<String> replaced) implements Command {}

    /// A command of a user who is no administrator. The leader judges it by the state that it would change.
    record OfUser(Id<User> user, Command command) implements Command {}
}
