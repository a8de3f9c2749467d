package io.panal.core.setting;

import java.util.List;

/// Specifies who may use a label or an API endpoint, and why that is safe. A row of the tables `Label` and
/// `Operation` defaults to [#ADMIN].
///
/// Reuse a constant only if the stated reason is true of the new row. Otherwise add a constant, with a new [Grant]
/// if the feature makes the leader or a daemon do work whose size the user chooses.
public enum Access {
    ADMIN(Right.ADMIN, "This is the default."),
    HIDDEN(Right.HIDDEN, "Others get 404, so that `docker inspect` tries the next kind of object."),
    PING(Right.ANYBODY, "Clients hide the reason of a refused ping, and the response names no object."),
    SWARM_FACTS(Right.VIEW, "Clients need these facts of the swarm, and users get no token or private key."),
    STACK_STATE(Right.VIEW, "It changes nothing, and the response has only what the user may see."),
    REGISTRY(Right.DEPLOY, "A deployment needs the login and the digest, and the request stores nothing."),
    OWN_OBJECT(Right.DEPLOY, "The leader validates each resulting object against the user's rights and quotas."),
    OWN_TASK(Right.DEPLOY, "It acts only in a container whose program the user may choose anyway."),
    OWN_VOLUME(Right.DEPLOY, "It acts on the stack's volume, and names neither a node nor a repository."),
    OWN_ROUTE(Right.DEPLOY, "It acts only on granted host names, with secrets and services that the user may use."),
    OWN_LIFECYCLE(Right.DEPLOY, "It decides only when the service's tasks start and stop, within the quotas."),
    OWN_PLACEMENT(Right.DEPLOY, "It relaxes only constraints that the user may remove anyway."),
    LISTED_FIELDS(Right.DEPLOY, "The leader accepts only listed fields, which give no privilege on the host."),
    NOTE(Right.DEPLOY, "It only describes the stack's own secret or config."),
    VOLUME_LABEL(Right.DEPLOY, "It decides how nodes keep, scan and copy the stack's volume.", Grant.VOLUME_LABELS),
    MOVE(Right.DEPLOY, "It copies the stack's volume to a node that the user chooses.", Grant.MOVE),
    MOVE_LABEL(Right.DEPLOY, "It decides when the stack's volume moves.", Grant.VOLUME_LABELS, Grant.MOVE),
    VERIFY(Right.DEPLOY, "It restores the stack's backup, and starts containers beyond the quotas.", Grant.VERIFY),
    VERIFY_LABEL(Right.DEPLOY, "It schedules checks of the stack's backup.", Grant.VOLUME_LABELS, Grant.VERIFY),
    TAKEOVER(Right.DEPLOY, "It gives up the last writes to the stack's volume.", Grant.TAKEOVER),
    TAKEOVER_LABEL(Right.DEPLOY, "It decides when the stack's volume fails over.", Grant.VOLUME_LABELS, Grant.TAKEOVER);

    /// The minimum role that a user needs. For an endpoint with an object's name in the path, the role is needed
    /// in that object's stack. Otherwise any stack suffices: the response is filtered, and the leader validates
    /// the created objects.
    public enum Right {
        /// Requires no authentication.
        ANYBODY,
        VIEW,
        DEPLOY,
        ADMIN,
        /// Requires an administrator like `ADMIN`, but responds to other users with 404.
        HIDDEN
    }

    private final Right right;
    private final String reason;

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

    /// Returns the feature grants that a user needs in addition to the role.
    public List<Grant> grants() {
        return grants;
    }
}
