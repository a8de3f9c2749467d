package io.panal.cli.swarm;

import io.panal.api.address.Subnet;
import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceSpecView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Implements `swarm init`, which creates a swarm with this node as the first manager, and prints the join
/// command.
final class SwarmInit implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal swarm init",
            "[OPTIONS]",
            "Initialize a swarm",
            """
                --advertise-addr string   Advertised address (format: "<ip|interface>[:port]")
                --autolock   Enable manager autolocking (requiring an unlock key to start a stopped manager)
                --availability string   Availability of the node ("active", "pause", "drain") (default "active")
                --cert-expiry duration   Validity period for node certificates (ns|us|ms|s|m|h) (default 2160h0m0s)
                --data-path-addr string   Address or interface to use for data path traffic (format: "<ip|interface>")
                --data-path-port uint32   Port number to use for data path traffic (1024 - 49151). \
                If no value is set or is set to 0, the default port (4789) is used.
                --default-addr-pool ipNetSlice   default address pool in CIDR format (default [])
                --default-addr-pool-mask-length uint32   default address pool subnet mask length (default 24)
                --dispatcher-heartbeat duration   Dispatcher heartbeat period (ns|us|ms|s|m|h) (default 5s)
                --external-ca external-ca   Specifications of one or more certificate signing endpoints
                --force-new-cluster   Force create a new cluster from current state
                --listen-addr node-addr   Listen address (format: "<ip|interface>[:port]") (default 0.0.0.0:2377)
                """ + SwarmOptions.RAFT_OPTIONS + SwarmOptions.TRUSTED_NETWORK,
            CommandUsage.Arity.NONE);
    /// The JSON of a swarm spec without settings, to which `swarm init` applies the options.
    private static final String EMPTY_SPEC = """
            {"Labels":null,"Orchestration":{},"Raft":{"ElectionTick":0,"HeartbeatTick":0},"Dispatcher":{},"CAConfig":{},
            "TaskDefaults":{},"EncryptionConfig":{"AutoLockManagers":false}}\
            """;

    private SwarmInit() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new SwarmInit());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        ServiceSpecView spec =
                new ServiceSpecView(JsonObject.of(Json.read(EMPTY_SPEC.getBytes(StandardCharsets.UTF_8))));
        JsonObject request = JsonObject.empty()
                .put("ListenAddr", SwarmOptions.listenAddress(arguments))
                .put("AdvertiseAddr", arguments.text("advertise-addr"))
                .put("DataPathAddr", arguments.text("data-path-addr"))
                .put("DataPathPort", Long.parseLong(arguments.text("data-path-port", "0")))
                .put("ForceNewCluster", arguments.isOn("force-new-cluster"))
                .put("Spec", spec)
                .put("AutoLockManagers", arguments.isOn("autolock"))
                .put("Availability", SwarmOptions.availability(arguments))
                .put("DefaultAddrPool", parseAddressPools(arguments))
                .put("SubnetSize", Long.parseLong(arguments.text("default-addr-pool-mask-length", "24")));
        SwarmOptions.apply(arguments, spec);
        String node = initialize(session, request);
        session.out().print("Swarm initialized: current node (" + node + ") is now a manager.\n\n");
        JoinTokenCommand.printCommand(session, node, "worker");
        session.out()
                .println("To add a manager to this swarm, run 'panal swarm join-token manager' "
                        + "and follow the instructions.");
        if (arguments.isOn("autolock")) {
            UnlockKey.print(session, session.engine().unlockKey());
        }
        return 0;
    }

    private static List<String> parseAddressPools(Arguments arguments) throws CommandFailure {
        List<String> pools = new ArrayList<>();
        for (String value : arguments.all("default-addr-pool")) {
            for (String pool : value.split(",", -1)) {
                Optional<Subnet> subnet = pool.contains("/") ? Subnet.parse(pool.strip()) : Optional.empty();
                pools.add(subnet.map(Subnet::toString)
                        .orElseThrow(() -> arguments.invalid(
                                "default-addr-pool", value, "invalid string being converted to CIDR: " + pool)));
            }
        }
        return pools;
    }

    /// Sends the request that creates the swarm, and returns the new manager's node ID.
    private static String initialize(Session session, JsonObject request) throws CommandFailure, IOException {
        try {
            return session.engine().postText(Operation.SWARM_INIT, request.map());
        } catch (RefusedException refused) {
            if (refused.kind() == RefusedException.Kind.NO_ADDRESS) {
                throw CommandFailure.because(refused.getMessage() + " - specify one with --advertise-addr");
            }
            throw refused;
        }
    }
}
