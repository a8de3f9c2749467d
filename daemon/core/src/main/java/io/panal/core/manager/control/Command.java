package io.panal.core.manager.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.codec.Since;
import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Config;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Deployment;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.IdentityProvider;
import io.panal.api.model.Issuer;
import io.panal.api.model.MovingAddress;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.SentAlerts;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.SwarmBackupState;
import io.panal.api.model.User;
import io.panal.api.model.UserAuthority;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A request to the leader to change the cluster state. The sender generates all IDs, secrets and certificates,
/// because `core` has no source of randomness.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Command {
    /// Creates the swarm with `self` as the only manager (`docker swarm init`). Every swarm begins with this
    /// command.
    record CreateCluster(Cluster cluster, Node self) implements Command {}

    /// Continues the swarm with `self` as the only manager (`docker swarm init --force-new-cluster`).
    ///
    /// @param managerAddress the `host:port` at which future managers reach this manager
    record ForceNewCluster(Id<Node> self, String managerAddress) implements Command {}

    /// Updates the swarm's settings, and optionally rotates keys (`docker swarm update`).
    ///
    /// @param version the version of the cluster object on which the spec is based
    /// @param fresh the replacements for current keys
    /// @param backup a backup of the swarm's state that has just ended
    record UpdateCluster(
            long version, Cluster.ClusterSpec spec, FreshKeys fresh, Optional<SwarmBackupState.Attempt> backup)
            implements Command {
        /// Creates an update that records no backup attempt.
        public UpdateCluster(long version, Cluster.ClusterSpec spec, FreshKeys fresh) {
            this(version, spec, fresh, Optional.empty());
        }
    }

    /// The credentials that an update of the swarm rotates.
    ///
    /// @param tokens the new join tokens; an empty string keeps the current token
    /// @param rotation a rotation to a new root CA certificate
    /// @param unlockKey the new unlock key, if autolock is enabled
    record FreshKeys(Cluster.JoinTokens tokens, Optional<Cluster.Rotation> rotation, Optional<String> unlockKey) {}

    /// Adds a node that has presented a valid join token.
    ///
    /// @param id the node's ID, which is the name in the node's certificate
    /// @param arrival the node's self-description; if empty, the description follows in the node's first session
    record AdmitNode(Id<Node> id, Node.Role role, String address, Optional<Node.JoinInfo> arrival) implements Command {}

    /// Stores the address of a manager that requests to become a voting Raft member.
    ///
    /// @param managerAddress the `host:port` at which the other managers reach this manager
    record EnlistMember(Id<Node> id, String managerAddress) implements Command {}

    /// Records that a node's host is shutting down, including all containers.
    record PartNode(Id<Node> id) implements Command {}

    /// Records that a node's daemon is stopping gracefully, while the containers keep running.
    record AnnounceStop(Id<Node> id) implements Command {}

    /// Records that a node is leaving the swarm (`docker swarm leave`).
    record FarewellNode(Id<Node> id) implements Command {}

    /// Changes a node's role, availability, name or labels (`docker node update`).
    ///
    /// @param version the version of the node on which the spec is based
    record UpdateNode(Id<Node> id, long version, Node.NodeSpec spec) implements Command {}

    /// Removes a node from the swarm (`docker node rm`).
    ///
    /// @param force whether to remove a node that is not down
    record RemoveNode(Id<Node> id, boolean force) implements Command {}

    /// Creates a service (`docker service create`).
    ///
    /// @param registryAuth the registry credentials in Base64, as sent by the client; empty if none
    /// @param managerDigest the image's digest, as in [io.panal.api.model.Revision]
    /// @param deployment the deployment that the request is part of; empty if the sender runs release 0.1.0
    record CreateService(
            Id<Service> id,
            ServiceSpec spec,
            String registryAuth,
            String managerDigest,
            Optional<Deployment> deployment)
            implements Command {
        /// Creates a request for a new service, without a resolved image digest and outside any stack
        /// deployment.
        public CreateService(Id<Service> id, ServiceSpec spec, String registryAuth) {
            this(id, spec, registryAuth, "", Optional.empty());
        }

        /// Returns a copy with the image digest that a manager has resolved.
        public CreateService withManagerDigest(String digest) {
            return new CreateService(id, spec, registryAuth, digest, deployment);
        }

        /// Returns a copy that is attributed to a deployment, for the stack's release history.
        public CreateService withDeployment(Deployment next) {
            return new CreateService(id, spec, registryAuth, managerDigest, Optional.of(next));
        }
    }

    /// Updates or rolls back a service (`docker service update`).
    ///
    /// @param version the version of the service on which the spec is based
    /// @param rollback whether to return to the previous spec; `spec` is then ignored
    /// @param isScale whether the request may come from `docker service scale`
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
        /// Returns a copy that records whether the request may come from `service scale`. Such a request sets
        /// the replica count explicitly, even if the number equals the current count.
        public UpdateService withScale(boolean mayBeScale) {
            return new UpdateService(id, version, spec, rollback, registryAuth, managerDigest, deployment, mayBeScale);
        }

        /// Creates a request to update a service, without a resolved image digest and outside any stack
        /// deployment.
        public UpdateService(Id<Service> id, long version, ServiceSpec spec, boolean rollback, String registryAuth) {
            this(id, version, spec, rollback, registryAuth, "", Optional.empty(), false);
        }

        /// Returns a copy with another spec.
        public UpdateService withSpec(ServiceSpec next) {
            return new UpdateService(id, version, next, rollback, registryAuth, managerDigest, deployment, isScale);
        }

        /// Returns a copy with the image digest that a manager has resolved.
        public UpdateService withManagerDigest(String digest) {
            return new UpdateService(id, version, spec, rollback, registryAuth, digest, deployment, isScale);
        }

        /// Returns a copy that is attributed to a deployment, for the stack's release history.
        public UpdateService withDeployment(Deployment next) {
            return new UpdateService(
                    id, version, spec, rollback, registryAuth, managerDigest, Optional.of(next), isScale);
        }
    }

    /// Removes a service (`docker service rm`).
    ///
    /// @param deployment the deployment that prunes the service, if any
    record RemoveService(Id<Service> id, Optional<Deployment> deployment) implements Command {
        /// Creates the command for a removal that is not part of a deployment.
        public RemoveService(Id<Service> id) {
            this(id, Optional.empty());
        }
    }

    /// Rolls a whole stack back to a recorded release, atomically: a failure changes nothing.
    ///
    /// @param keepsSecrets whether the services keep their present version of each secret
    record RollBackStack(
            String stack,
            int release,
            Deployment deployment,

            @Since("0.5.0") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
            boolean keepsSecrets)
            implements Command {
        /// Creates a rollback that also restores the release's secrets.
        public RollBackStack(String stack, int release, Deployment deployment) {
            this(stack, release, deployment, false);
        }

        /// Returns a copy with another record of the request.
        public RollBackStack withDeployment(Deployment next) {
            return new RollBackStack(stack, release, next, keepsSecrets);
        }
    }

    /// Validates a service's mounts against the local volumes, which only the leader knows. Changes nothing.
    ///
    /// @param id the ID of the service, or an unused ID for a new service
    record CheckVolumes(Id<Service> id, ServiceSpec spec) implements Command {}

    /// Redistributes running tasks over the nodes.
    ///
    /// @param ids the services whose tasks may move; empty for all
    record RebalanceServices(List<Id<Service>> ids) implements Command {
        public RebalanceServices {
            ids = List.copyOf(ids);
        }
    }

    /// Creates a swarm-scoped network (`docker network create`).
    record CreateNetwork(Id<Network> id, Network.NetworkSpec spec) implements Command {}

    /// Removes a swarm-scoped network (`docker network rm`).
    record RemoveNetwork(Id<Network> id) implements Command {}

    /// Attaches a standalone container (a guest, started with `docker run`) to a swarm network. If the node
    /// repeats the command, the later ID replaces the earlier ID.
    ///
    /// @param network the network's name or ID
    /// @param names the container's name, followed by any aliases
    /// @param address the requested IP address, without prefix length; empty for any
    /// @param disablesIpv6 whether the container has IPv6 disabled, and so needs no IPv6 address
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

        /// Creates a request to attach a standalone container to a swarm network, without disabling IPv6.
        public HostGuest(
                Id<Guest> id, Id<Node> node, String container, String network, List<String> names, String address) {
            this(id, node, container, network, names, address, false);
        }
    }

    /// Detaches standalone containers of a node from swarm networks. Unknown IDs are ignored.
    record DropGuests(Id<Node> node, List<Id<Guest>> ids) implements Command {
        public DropGuests {
            ids = List.copyOf(ids);
        }
    }

    /// Requests an operation on a node-bound volume, such as a move or a backup.
    ///
    /// @param name the volume's name
    record ChangeVolume(String name, VolumeRequest request) implements Command {}

    /// Stores a new secret in the cluster state (`docker secret create`).
    record CreateSecret(Id<Secret> id, Secret.SecretSpec spec) implements Command {}

    /// Replaces a secret's labels. The content never changes.
    ///
    /// @param alerts the record of sent alerts, which only the leader sets; empty keeps the stored record
    /// @param marksBackups whether a manager has just saved the swarm's state with the secret
    record UpdateSecret(
            Id<Secret> id,
            long version,
            Map<String, String> labels,
            Optional<SentAlerts> alerts,
            @Since("0.5.0") boolean marksBackups)
            implements Command {
        /// Creates a command that changes the labels and the record of sent alerts.
        public UpdateSecret(Id<Secret> id, long version, Map<String, String> labels, Optional<SentAlerts> alerts) {
            this(id, version, labels, alerts, false);
        }

        /// Creates a command that changes only the labels, and keeps the record of sent alerts.
        public UpdateSecret(Id<Secret> id, long version, Map<String, String> labels) {
            this(id, version, labels, Optional.empty());
        }
    }

    /// Removes a secret (`docker secret rm`).
    ///
    /// @param isPruned whether a deployment prunes the secret, in which case the stack's history may keep a copy
    /// @param isForced whether to remove the secret although backups need it
    record RemoveSecret(
            Id<Secret> id, boolean isPruned, @Since("0.5.0") boolean isForced) implements Command {
        /// Creates the command for a user's explicit removal, which also deletes the copies in the stack's
        /// history.
        public RemoveSecret(Id<Secret> id) {
            this(id, false, false);
        }
    }

    /// Stores a new config in the cluster state (`docker config create`).
    record CreateConfig(Id<Config> id, Config.ConfigSpec spec) implements Command {}

    /// Replaces a config's labels. The content never changes.
    record UpdateConfig(Id<Config> id, long version, Map<String, String> labels) implements Command {}

    /// Removes a config (`docker config rm`).
    ///
    /// @param isPruned whether a deployment prunes the config, in which case the stack's history may keep a copy
    record RemoveConfig(Id<Config> id, boolean isPruned) implements Command {
        /// Creates the command for a user's explicit removal, which also deletes the copies in the stack's
        /// history.
        public RemoveConfig(Id<Config> id) {
            this(id, false);
        }
    }

    /// Adds a moving address that fails over between nodes.
    ///
    /// @param address the address and settings; the leader chooses the VRRP router ID
    /// @param foreignRouterIds the VRRP router IDs that the hosts' own keepalived instances use, which the leader
    ///     avoids
    record AddAddress(MovingAddress address, List<Integer> foreignRouterIds) implements Command {
        public AddAddress {
            foreignRouterIds = List.copyOf(foreignRouterIds);
        }
    }

    /// Removes a moving address (`panal address rm`).
    record RemoveAddress(String address) implements Command {}

    /// Stores the settings of the served dashboard, or ends the serving if they are empty.
    record SetDashboard(Optional<Dashboard> dashboard, Optional<ProviderChange> oidc) implements Command {
        /// Creates a command that leaves the OIDC provider as it is.
        public SetDashboard(Optional<Dashboard> dashboard) {
            this(dashboard, Optional.empty());
        }
    }

    /// A change of the OIDC provider's settings.
    ///
    /// @param provider the new settings; empty removes the provider with its users
    /// @param readmitted the names of removed users whose accounts may sign in again
    record ProviderChange(Optional<IdentityProvider> provider, List<String> readmitted) {}

    /// Creates, updates or deletes the user of an account whose groups the OIDC provider has just confirmed.
    ///
    /// @param preferredName the name from which a new user's name is derived
    record SyncAccount(User.Identity identity, String preferredName) implements Command {}

    /// Stores the issuer that provides the TLS certificates of HTTPS routes.
    record CreateIssuer(Issuer issuer) implements Command {}

    /// Stores and deletes TLS certificates of routes. Each certificate carries the version on which the change is
    /// based.
    ///
    /// @param put the certificates to create or replace
    /// @param gone the certificates to delete
    record StoreCertificates(List<Certificate> put, List<Certificate> gone) implements Command {
        public StoreCertificates {
            put = List.copyOf(put);
            gone = List.copyOf(gone);
        }
    }

    /// Creates or replaces a user of the swarm's API.
    ///
    /// @param version the version of the replaced record; 0 for a new user
    record PutUser(User user, long version) implements Command {}

    /// Adds or deletes a user's links, sessions, passkeys or enrolled keys.
    record ChangeCredentials(Id<User> user, CredentialChange change) implements Command {}

    /// Stores the CA for user certificates. If a CA exists already, only adds the hosts to that CA.
    ///
    /// @param replaced the certificate of an existing CA to replace; the new CA inherits the hosts
    record PutUserAuthority(UserAuthority authority, Optional<String> replaced) implements Command {}

    /// Wraps a command of a user who is not an administrator. The leader authorizes the command against the state
    /// that the command would change.
    record OfUser(Id<User> user, Command command) implements Command {}
}
