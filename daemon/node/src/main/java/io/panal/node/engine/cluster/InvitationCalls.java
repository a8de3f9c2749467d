package io.panal.node.engine.cluster;

import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.identity.NodeRole;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.store.View;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.network.dataplane.NodeListeners;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.invitation.Invitations;
import io.panal.node.invitation.JoinTicket;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import tools.jackson.databind.node.ObjectNode;

/// Handles `/panal/invitations`, through which a host can download Panal from this manager and join the swarm.
/// Docker has no such endpoint.
public final class InvitationCalls implements AutoCloseable {
    /// The program, installed by the Debian package, that rebuilds the package from the installed files.
    private static final Path PACKER = Path.of("/usr/lib/panal/pack");

    /// The directory for the Panal packages that joining hosts download.
    private static final Path PACKAGE_CACHE = Path.of("/var/cache/panal/packages");
    /// The longest lifetime of an invitation to join the swarm.
    private static final Duration VALIDITY_MAX = Duration.ofDays(7);
    private static final int PORT_MAX = 65_535;

    private final Swarm swarm;
    /// Serves the temporary URLs from which a new host installs Panal and joins the swarm.
    private final Invitations invitations;

    /// Creates the endpoints with no open invitation.
    ///
    /// @param firewall the callback that opens an invitation's port in the host firewall
    public InvitationCalls(Swarm swarm, NodeListeners firewall) {
        this.swarm = swarm;
        invitations = new Invitations(PACKER, PACKAGE_CACHE, this::ticket, firewall);
    }

    /// Registers the endpoints that open and revoke invitations.
    public void routes(Router router) {
        router.on("POST", "/panal/invitations", this::open).on("DELETE", "/panal/invitations", this::revoke);
    }

    /// Creates a temporary URL for joining the swarm, and responds with the URL and the public key pin.
    private void open(Call call) throws IOException {
        ObjectNode body = JsonBodies.body(call);
        Duration validity = Duration.ofSeconds(body.path("Seconds").asLong(0));
        int port = body.path("Port").asInt(0);
        if (!validity.isPositive() || validity.compareTo(VALIDITY_MAX) > 0) {
            throw new HttpRefusal(
                    400, "an invitation is open for 1 second to %d hours".formatted(VALIDITY_MAX.toHours()));
        }
        if (port < 0 || port > PORT_MAX) {
            throw new HttpRefusal(400, "there is no port %d".formatted(port));
        }
        NodeRole role = body.path("Manager").asBoolean(false) ? NodeRole.MANAGER : NodeRole.WORKER;
        if (swarm.standing() instanceof SwarmStanding.Manager) {
            // Catches up with the leader: a token that was rotated a moment ago would end the invitation at once.
            View _ = swarm.view();
        }
        Invitations.Invitation opened = invitations.open(new Invitations.Request(role, validity, port));
        JsonBodies.respondJson(
                call, 201, JsonBodies.object().put("URL", opened.url()).put("PublicKey", opened.pin()));
    }

    /// Handles `DELETE /panal/invitations`, which invalidates the open invitation URLs.
    private void revoke(Call call) throws IOException {
        invitations.revoke();
        JsonBodies.respondEmpty(call, 204);
    }

    /// Returns this manager's address and the current join token for a role. Fails with 503 if this node is not a
    /// manager.
    private JoinTicket ticket(NodeRole role) throws HttpRefusal {
        if (!(swarm.standing() instanceof SwarmStanding.Manager manager)) {
            throw new HttpRefusal(503, swarm.standing().refusal().orElse("This node is not a manager."));
        }
        View view = swarm.localView().orElse(View.EMPTY);
        Id<Node> self = manager.self();
        String address = view.nodes()
                .find(self)
                .filter(Node::isManager)
                .flatMap(Node::managerAddress)
                .orElseThrow(() -> new HttpRefusal(503, "this node is changing its role: try again"));
        Cluster.JoinTokens tokens = view.cluster()
                .orElseThrow(() -> new HttpRefusal(503, "the swarm is being created: try again"))
                .authority()
                .joinTokens();
        return new JoinTicket(address, role == NodeRole.MANAGER ? tokens.manager() : tokens.worker());
    }

    @Override
    public void close() {
        invitations.close();
    }
}
