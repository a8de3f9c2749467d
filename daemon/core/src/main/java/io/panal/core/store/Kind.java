package io.panal.core.store;

import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Config;
import io.panal.api.model.Guest;
import io.panal.api.model.Issuer;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.ProviderSettings;
import io.panal.api.model.Revision;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.User;
import io.panal.api.model.UserAuthority;
import io.panal.api.model.UserCredentials;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeHome;
import java.util.List;

/// A kind of object in the cluster state, with the name used in stored data and the Java class.
public record Kind<T extends Stored<T>>(String name, Class<T> type) {
    /// The kind of the single stored object with the swarm-wide settings and CA.
    public static final Kind<Cluster> CLUSTER = new Kind<>("cluster", Cluster.class);
    public static final Kind<Node> NODE = new Kind<>("node", Node.class);
    public static final Kind<Network> NETWORK = new Kind<>("network", Network.class);
    public static final Kind<Service> SERVICE = new Kind<>("service", Service.class);
    /// The kind of the stored versions of a service's task settings, and of stack history entries.
    public static final Kind<Revision> REVISION = new Kind<>("revision", Revision.class);
    public static final Kind<Task> TASK = new Kind<>("task", Task.class);
    public static final Kind<Secret> SECRET = new Kind<>("secret", Secret.class);
    public static final Kind<Config> CONFIG = new Kind<>("config", Config.class);
    /// The kind of the stored attachments of standalone containers to swarm networks.
    public static final Kind<Guest> GUEST = new Kind<>("guest", Guest.class);
    /// The kind of the stored records of local volumes that are tied to an owner node.
    public static final Kind<Volume> VOLUME = new Kind<>("volume", Volume.class);
    /// The kind of the stored records of where services have their anonymous volumes.
    public static final Kind<VolumeHome> VOLUME_HOME = new Kind<>("volume home", VolumeHome.class);

    /// The kind of the stored TLS certificates for HTTPS routes.
    public static final Kind<Certificate> CERTIFICATE = new Kind<>("certificate", Certificate.class);
    /// The kind of the stored object with the private CA and ACME account for HTTPS routes.
    public static final Kind<Issuer> ISSUER = new Kind<>("issuer", Issuer.class);
    /// The kind of the stored API user accounts.
    public static final Kind<User> USER = new Kind<>("user", User.class);
    /// The kind of the stored CA for the certificates that managers present to API users.
    public static final Kind<UserAuthority> USER_CA = new Kind<>("user authority", UserAuthority.class);
    /// The kind of the stored links, sessions, passkeys and enrolled keys of a user.
    public static final Kind<UserCredentials> USER_CREDENTIALS = new Kind<>("user credentials", UserCredentials.class);
    /// The kind of the stored OIDC provider.
    public static final Kind<ProviderSettings> PROVIDER = new Kind<>("identity provider", ProviderSettings.class);

    /// All kinds of objects, in the order of appearance in snapshots.
    public static final List<Kind<?>> ALL = List.of(
            CLUSTER,
            NODE,
            NETWORK,
            SERVICE,
            REVISION,
            TASK,
            SECRET,
            CONFIG,
            GUEST,
            VOLUME,
            VOLUME_HOME,
            CERTIFICATE,
            ISSUER,
            USER,
            USER_CREDENTIALS,
            PROVIDER,
            USER_CA);

    /// Returns this kind's index in [#ALL].
    int position() {
        int position = 0;
        while (ALL.get(position).type != type) {
            position++;
        }
        return position;
    }

    /// Returns the kind with this stored name.
    ///
    /// @throws IllegalStateException if the name is unknown
    public static Kind<?> of(String name) {
        for (Kind<?> kind : ALL) {
            if (kind.name.equals(name)) {
                return kind;
            }
        }
        throw new IllegalStateException("no kind is called " + name);
    }

    /// Returns the kind that corresponds to a stored object's class.
    public static Kind<?> of(Stored<?> object) {
        return switch (object) {
            case Task _ -> TASK;
            case Cluster _ -> CLUSTER;
            case Node _ -> NODE;
            case Network _ -> NETWORK;
            case Service _ -> SERVICE;
            case Revision _ -> REVISION;
            case Secret _ -> SECRET;
            case Config _ -> CONFIG;
            case Guest _ -> GUEST;
            case Volume _ -> VOLUME;
            case VolumeHome _ -> VOLUME_HOME;
            case Certificate _ -> CERTIFICATE;
            case Issuer _ -> ISSUER;
            case User _ -> USER;
            case UserCredentials _ -> USER_CREDENTIALS;
            case ProviderSettings _ -> PROVIDER;
            case UserAuthority _ -> USER_CA;
        };
    }
}
