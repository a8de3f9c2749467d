package io.panal.api.setting;

import java.util.List;

/// The access levels of labels and API endpoints. Each level states who has access, and why that is safe. The
/// entries of `Label` and `Operation` default to [#ADMIN].
///
/// Reuse a level only if the stated reason is true of the new label or endpoint. Otherwise add a level. Also add a
/// [Grant] if the feature makes the leader or a daemon do work whose size the user chooses.
public enum Access {
    /// Allows only administrators; the default for labels and API endpoints.
    ADMIN(Right.ADMIN, "This is the default."),
    /// Allows only administrators, and responds to other users with 404.
    HIDDEN(Right.HIDDEN, "Others get 404, so that `docker inspect` tries the next kind of object."),
    /// Allows anybody to ping the API, without authentication.
    PING(Right.ANYBODY, "Clients hide the reason of a refused ping, and the response names no object."),
    /// Allows anybody to sign in, but only through the served dashboard.
    SIGN_IN(Right.ANYBODY, "Only the served dashboard reaches it, within a budget, and a failure stores nothing."),
    /// Allows each user to read and end the user's current session.
    OWN_SESSION(Right.VIEW, "It only describes or ends the caller's session."),
    /// Allows each user to change the user's own links, passkeys and keys; a browser needs a recent sign-in.
    OWN_CREDENTIALS(Right.VIEW, "It changes only how the caller signs in, within limits of number and rate."),
    /// Allows users with view rights to read general information about the swarm.
    SWARM_FACTS(Right.VIEW, "Clients need these facts of the swarm, and users get no token or private key."),
    /// Allows users with view rights to read the objects of the permitted stacks.
    STACK_STATE(Right.VIEW, "It changes nothing, and the response has only what the user may see."),
    /// Allows users with deploy rights to log in to a registry and resolve image digests.
    REGISTRY(Right.DEPLOY, "A deployment needs the login and the digest, and the request stores nothing."),
    /// Allows users with deploy rights to change objects in the permitted stacks.
    OWN_OBJECT(Right.DEPLOY, "The leader validates each resulting object against the user's rights and quotas."),
    /// Allows users with deploy rights to act inside the containers of the permitted stacks.
    OWN_TASK(Right.DEPLOY, "It acts only in a container whose program the user may choose anyway."),
    /// Allows users with deploy rights to act on the volumes of the permitted stacks.
    OWN_VOLUME(Right.DEPLOY, "It acts on the stack's volume, and names neither a node nor a repository."),
    /// Allows users with deploy rights to list and restore the snapshots of the permitted stacks' volumes.
    OWN_SNAPSHOT(Right.DEPLOY, "It reads only the stack's snapshots, and names neither a node nor a repository."),
    /// Allows users with deploy rights to have a stack's alerts sent to a hosted chat.
    OWN_RECEIVER(Right.DEPLOY, "It sends only the stack's problems, and only to a hosted chat."),
    /// Allows users with deploy rights to configure HTTPS routes for granted host names.
    OWN_ROUTE(Right.DEPLOY, "It acts only on granted host names, with secrets and services that the user may use."),
    /// Allows users with deploy rights to control when a service's tasks start and stop.
    OWN_LIFECYCLE(Right.DEPLOY, "It decides only when the service's tasks start and stop, within the quotas."),
    /// Allows users with deploy rights to relax a service's placement constraints.
    OWN_PLACEMENT(Right.DEPLOY, "It relaxes only constraints that the user may remove anyway."),
    /// Allows users with deploy rights to set only allowlisted, unprivileged fields.
    LISTED_FIELDS(Right.DEPLOY, "The leader accepts only listed fields, which give no privilege on the host."),
    /// Allows users with deploy rights to set descriptive labels on a stack's secrets and configs.
    NOTE(Right.DEPLOY, "It only describes the stack's own secret or config."),
    /// Allows users with deploy rights to store a setting of the permitted stacks.
    STACK_SETTING(Right.DEPLOY, "It closes only the stack's routes, and removes only what a deployer may remove."),
    /// Allows users with deploy rights to copy data that they may read into the permitted stacks.
    COPY(Right.DEPLOY, "It fills a new volume of the user's stack from one that the user may read."),
    /// Requires deploy rights and the `volume-labels` grant; for labels that configure a volume.
    VOLUME_LABEL(Right.DEPLOY, "It decides how nodes keep, scan and copy the stack's volume.", Grant.VOLUME_LABELS),
    /// Requires deploy rights in the stack that the query names, and the `build` grant; for building images.
    BUILD(Right.DEPLOY, "It builds only the stack's own images, within the rules of tasks.", Grant.BUILD),
    /// Requires deploy rights and the `move` grant; for moving a volume to another node.
    MOVE(Right.DEPLOY, "It copies the stack's volume to a node that the user chooses.", Grant.MOVE),
    /// Requires deploy rights and the `volume-labels` and `move` grants; for labels that move a volume
    /// automatically.
    MOVE_LABEL(Right.DEPLOY, "It decides when the stack's volume moves.", Grant.VOLUME_LABELS, Grant.MOVE),
    /// Requires deploy rights and the `verify` grant; for test restores of a backup.
    VERIFY(Right.DEPLOY, "It restores the stack's backup, and starts containers beyond the quotas.", Grant.VERIFY),
    /// Requires deploy rights and the `volume-labels` and `verify` grants; for labels that schedule backup
    /// verification.
    VERIFY_LABEL(Right.DEPLOY, "It schedules checks of the stack's backup.", Grant.VOLUME_LABELS, Grant.VERIFY),
    /// Requires deploy rights and the `takeover` grant; for a volume's failover to the standby replica.
    TAKEOVER(Right.DEPLOY, "It gives up the last writes to the stack's volume.", Grant.TAKEOVER),
    /// Requires deploy rights and the `volume-labels` and `takeover` grants; for labels that configure a volume's
    /// failover.
    TAKEOVER_LABEL(Right.DEPLOY, "It decides when the stack's volume fails over.", Grant.VOLUME_LABELS, Grant.TAKEOVER);

    /// The minimum role that a user needs for a label or an API endpoint. If the endpoint's path names an object,
    /// the user needs the role in that object's stack. Otherwise the role in any stack suffices, because the
    /// response is filtered and the leader validates created objects.
    public enum Right {
        /// Requires no authentication.
        ANYBODY,
        /// Requires at least read access to a stack.
        VIEW,
        /// Requires at least the right to change a stack.
        DEPLOY,
        /// Requires an administrator of the swarm.
        ADMIN,
        /// Requires an administrator like `ADMIN`, but responds to other users with 404.
        HIDDEN
    }

    /// The minimum role that a user needs.
    private final Right right;
    /// The justification of this access level, for the reference manual.
    private final String reason;

    /// The feature permissions that a user needs in addition to the role.
    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<Grant> grants;

    Access(Right right, String reason, Grant... grants) {
        this.right = right;
        this.reason = reason;
        this.grants = List.of(grants);
    }

    /// Returns the minimum role that a user needs for this access.
    public Right right() {
        return right;
    }

    /// Returns the sentence that justifies this access level in the reference manual.
    public String reason() {
        return reason;
    }

    /// Returns the extra permissions, beyond the user's role, that a label or endpoint with this access level
    /// requires.
    public List<Grant> grants() {
        return grants;
    }
}
