package io.panal.node.engine.cluster;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.LabelErrors;
import io.panal.api.model.Node;
import io.panal.api.request.FieldNames;
import io.panal.api.setting.LabelError;
import io.panal.api.setting.LabelPlace;
import io.panal.core.engine.InitSettings;
import io.panal.core.store.View;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.PreviousSwarmNetworks;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `/swarm/init`, `join`, `leave` and `unlock`, which change this node's membership rather than the
/// cluster state.
public final class MembershipCalls {
    /// The prefix length of overlay subnets if `swarm init` specifies none.
    private static final int DEFAULT_SUBNET_PREFIX = 24;
    private static final int VXLAN_PORT = 4789;
    /// The length of an IPv4 address, and thus the largest prefix length.
    private static final int ADDRESS_BITS = 32;
    /// Matches an address pool in IPv4 CIDR notation, and captures the prefix length.
    private static final Pattern POOL = Pattern.compile("\\d{1,3}(?:\\.\\d{1,3}){3}/(\\d{1,2})");
    private static final int DATA_PATH_PORT_MIN = 1024;
    private static final int DATA_PATH_PORT_MAX = 49_151;
    /// The shortest allowed validity of node certificates.
    private static final Duration CERTIFICATE_EXPIRY_MIN = Duration.ofHours(1);
    /// The valid values of a node's `Availability`; the empty string means active.
    private static final List<String> AVAILABILITIES = List.of("", "active", "pause", "drain");

    private final Swarm swarm;
    /// Removes the swarm's networks from this host after the node leaves.
    private final PreviousSwarmNetworks networks;

    /// Creates the membership endpoints.
    ///
    /// @param networks the cleanup of swarm networks that runs after this node leaves
    public MembershipCalls(Swarm swarm, PreviousSwarmNetworks networks) {
        this.networks = networks;
        this.swarm = swarm;
    }

    /// Registers `init`, `join`, `leave` and `unlock` under `/swarm`.
    public void routes(Router router) {
        router.on("POST", "/swarm/init", this::init)
                .on("POST", "/swarm/join", this::join)
                .on("POST", "/swarm/leave", this::leave)
                .on("POST", "/swarm/unlock", this::unlock);
    }

    /// Handles `POST /swarm/init`, and responds with this node's ID.
    private void init(Call call) throws IOException {
        ObjectNode body = JsonBodies.body(call);
        int requestedPrefix = body.path("SubnetSize").asInt(0);
        int subnet = requestedPrefix == 0 ? DEFAULT_SUBNET_PREFIX : requestedPrefix;
        var addressing = new Cluster.Addressing(parseAddressPools(body, subnet), subnet, dataPathPort(body));
        boolean isForced = body.path("ForceNewCluster").asBoolean(false);
        Optional<Cluster.Addressing> kept =
                swarm.localView().flatMap(View::cluster).map(Cluster::addressing);
        if (isForced
                && kept.filter(current -> changesAddressing(body, addressing, current))
                        .isPresent()) {
            throw new HttpRefusal(
                    400,
                    "--force-new-cluster keeps the swarm's networks: leave out --data-path-port and --default-addr-pool");
        }
        JsonBodies.respondJson(
                call, 200, swarm.init(new Swarm.Init(addresses(body), addressing, isForced, settings(body))));
    }

    /// Returns whether the request explicitly sets a data path port or address pool that differs from the swarm's
    /// current value.
    private static boolean changesAddressing(
            ObjectNode body, Cluster.Addressing requested, Cluster.Addressing current) {
        return (body.path("DataPathPort").asInt(0) != 0 && requested.dataPathPort() != current.dataPathPort())
                || (!body.path("DefaultAddrPool").isEmpty()
                        && !requested.defaultAddrPool().equals(current.defaultAddrPool()));
    }

    private static List<String> parseAddressPools(ObjectNode body, int subnetPrefix) throws HttpRefusal {
        if (subnetPrefix < 0 || subnetPrefix > ADDRESS_BITS) {
            throw new HttpRefusal(400, "subnet size is out of range: %d".formatted(subnetPrefix));
        }
        List<String> pools = texts(body.path("DefaultAddrPool"));
        for (String pool : pools) {
            Matcher parts = POOL.matcher(pool.strip());
            if (!parts.matches() || Integer.parseInt(parts.group(1)) > ADDRESS_BITS) {
                throw new HttpRefusal(400, "invalid base pool %s: invalid CIDR address: %s".formatted(pool, pool));
            }
            if (Integer.parseInt(parts.group(1)) > subnetPrefix) {
                throw new HttpRefusal(
                        400,
                        "invalid CIDR: \"%s\". Subnet size is too small for pool: %d".formatted(pool, subnetPrefix));
            }
        }
        // If a client sends neither, dockerd's defaults apply; `docker swarm init` sends only the size.
        boolean usesDefaults = pools.isEmpty() && body.path("SubnetSize").asInt(0) == 0;
        return usesDefaults ? List.of(Cluster.Addressing.DEFAULT_POOL) : pools;
    }

    /// Reads the listen, advertise and data path addresses from a request body.
    static Swarm.Addresses addresses(ObjectNode body) {
        return new Swarm.Addresses(text(body, "ListenAddr"), text(body, "AdvertiseAddr"), text(body, "DataPathAddr"));
    }

    /// Parses and validates the swarm spec, autolock and node availability of a `swarm init` request.
    private static InitSettings settings(ObjectNode body) throws HttpRefusal {
        ObjectNode specJson = FieldNames.normalize(
                body.path("Spec") instanceof ObjectNode spec ? spec : JsonBodies.object(), Cluster.ClusterSpec.class);
        if (body.path("AutoLockManagers").asBoolean(false)) {
            specJson.putObject("EncryptionConfig").put("AutoLockManagers", true);
        }
        try {
            var availability = Node.Availability.of(availability(body));
            var settings = new InitSettings(
                    specJson.toString(),
                    text(body, "Availability").isEmpty() ? Optional.empty() : Optional.of(availability));
            check(settings.applyTo(Cluster.ClusterSpec.DEFAULT));
            return settings;
        } catch (Codec.Malformed malformed) {
            throw new HttpRefusal(400, "invalid Spec: " + malformed.getMessage());
        }
    }

    /// Rejects a swarm spec with invalid labels or a certificate expiry below an hour.
    private static void check(Cluster.ClusterSpec spec) throws HttpRefusal {
        List<LabelError> errors = LabelErrors.of(spec.labels(), LabelPlace.SWARM);
        if (!errors.isEmpty()) {
            throw new HttpRefusal(400, errors.getFirst().message());
        }
        if (spec.caConfig()
                .nodeCertExpiry()
                .filter(expiry -> expiry.compareTo(CERTIFICATE_EXPIRY_MIN) < 0)
                .isPresent()) {
            throw new HttpRefusal(
                    400, "rpc error: code = InvalidArgument desc = minimum certificate expiry time is: 1h0m0s");
        }
    }

    /// Returns the validated VXLAN port of a `swarm init` request, 4789 by default.
    private static int dataPathPort(ObjectNode body) throws HttpRefusal {
        int port = body.path("DataPathPort").asInt(0);
        if (port != 0 && (port < DATA_PATH_PORT_MIN || port > DATA_PATH_PORT_MAX)) {
            throw new HttpRefusal(
                    400,
                    "Datapath port number is not in valid range (%d-%d) : %d"
                            .formatted(DATA_PATH_PORT_MIN, DATA_PATH_PORT_MAX, port));
        }
        return port == 0 ? VXLAN_PORT : port;
    }

    /// Handles `POST /swarm/join`, which adds this node to an existing swarm.
    private void join(Call call) throws IOException {
        ObjectNode body = JsonBodies.body(call);
        swarm.join(new Swarm.Join(
                addresses(body), texts(body.path("RemoteAddrs")), text(body, "JoinToken"), availability(body)));
        JsonBodies.respondEmpty(call, 200);
    }

    /// Leaves the swarm, and removes the swarm's networks from this host.
    private void leave(Call call) throws IOException {
        swarm.leave(call.query().isSet("force"));
        networks.removeSwarmNetworks();
        JsonBodies.respondEmpty(call, 200);
    }

    /// Unlocks an autolocked manager with the key in the request.
    private void unlock(Call call) throws IOException {
        swarm.unlock(text(JsonBodies.body(call), "UnlockKey"));
        JsonBodies.respondEmpty(call, 200);
    }

    /// Returns the validated node availability of a request, `active` by default.
    private static String availability(ObjectNode body) throws HttpRefusal {
        String word = text(body, "Availability");
        if (!AVAILABILITIES.contains(word)) {
            throw new HttpRefusal(400, "invalid Availability: \"%s\"".formatted(word));
        }
        return word.isEmpty() ? "active" : word;
    }

    /// Returns a JSON field as a string, which is empty if the field is missing.
    private static String text(ObjectNode body, String key) {
        return body.path(key).asString("");
    }

    /// Converts a JSON array to a list of strings.
    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(node -> node.asString("")).toList();
    }
}
