package io.panal.cli.swarm;

import io.panal.api.model.Label;
import io.panal.api.request.Operation;
import io.panal.api.text.Durations;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.OptionFiles;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.SwarmView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses the options that the swarm commands share, and sends updates of the swarm's spec.
final class SwarmOptions {
    /// The definitions and help of the swarm's certificate and heartbeat options.
    static final String OPTIONS = """
            --cert-expiry duration   Validity period for node certificates (ns|us|ms|s|m|h) (default 2160h0m0s)
            --dispatcher-heartbeat duration   Dispatcher heartbeat period (ns|us|ms|s|m|h) (default 5s)
            --external-ca external-ca   Specifications of one or more certificate signing endpoints
            """;
    /// The definitions and help of the Raft snapshot and task history options of `swarm init` and `swarm update`.
    static final String RAFT_OPTIONS = """
            --max-snapshots uint   Number of additional Raft snapshots to retain
            --snapshot-interval uint   Number of log entries between Raft snapshots (default 10000)
            --task-history-limit int   Task history retention limit (default 5)
            """;

    /// The definition and help of the option of `swarm init` and `swarm update` that turns WireGuard off.
    static final String TRUSTED_NETWORK = """
        --trusted-network   Do not encrypt between nodes
        """;

    /// The credential, if any, that a swarm update rotates.
    enum Rotation {
        /// Keeps both join tokens and the unlock key.
        NOTHING,
        /// Replaces the join token for workers.
        WORKER_TOKEN,
        /// Replaces the join token for managers.
        MANAGER_TOKEN,
        /// Replaces the managers' autolock key.
        UNLOCK_KEY
    }

    private SwarmOptions() {}

    /// Applies the swarm options on the command line to a swarm spec, in place.
    static void apply(Arguments arguments, JsonObject spec) throws CommandFailure {
        if (arguments.has("task-history-limit")) {
            spec.make("Orchestration")
                    .put("TaskHistoryRetentionLimit", unsignedOption(arguments, "task-history-limit"));
        }
        if (arguments.has("snapshot-interval")) {
            spec.make("Raft").put("SnapshotInterval", unsignedOption(arguments, "snapshot-interval"));
        }
        if (arguments.has("max-snapshots")) {
            spec.make("Raft").put("KeepOldSnapshots", unsignedOption(arguments, "max-snapshots"));
        }
        if (arguments.has("dispatcher-heartbeat")) {
            spec.make("Dispatcher").put("HeartbeatPeriod", durationOptionNanos(arguments, "dispatcher-heartbeat"));
        }
        applyCaOptions(arguments, spec);
        if (arguments.has("trusted-network")) {
            spec.make("Labels").put(Label.NETWORK_TRUSTED.key(), String.valueOf(arguments.isOn("trusted-network")));
        }
        if (arguments.has("autolock")) {
            spec.make("EncryptionConfig").put("AutoLockManagers", arguments.isOn("autolock"));
        }
    }

    /// Applies `--cert-expiry` and `--external-ca` to a swarm spec, in place.
    static void applyCaOptions(Arguments arguments, JsonObject spec) throws CommandFailure {
        if (arguments.has("cert-expiry")) {
            spec.make("CAConfig").put("NodeCertExpiry", durationOptionNanos(arguments, "cert-expiry"));
        }
        if (arguments.has("external-ca")) {
            spec.make("CAConfig").put("ExternalCAs", parseExternalCas(arguments));
        }
    }

    private static long unsignedOption(Arguments arguments, String name) {
        return Long.parseUnsignedLong(arguments.text(name));
    }

    private static long durationOptionNanos(Arguments arguments, String name) {
        return Durations.parse(arguments.text(name)).orElseThrow().toNanos();
    }

    private static List<Map<String, @Nullable Object>> parseExternalCas(Arguments arguments) throws CommandFailure {
        List<Map<String, @Nullable Object>> all = new ArrayList<>();
        for (String value : arguments.all("external-ca")) {
            SwarmView.ExternalCa externalCa = new SwarmView.ExternalCa(
                    JsonObject.empty().put("Protocol", "").put("URL", ""));
            for (String field : value.split(",", -1)) {
                int equals = field.indexOf('=');
                if (equals < 0) {
                    throw arguments.invalid(
                            "external-ca", value, "invalid field '" + field + "' must be a key=value pair");
                }
                applyExternalCaField(
                        arguments, value, externalCa, field.substring(0, equals), field.substring(equals + 1));
            }
            if (externalCa.protocol().isEmpty()) {
                throw arguments.invalid("external-ca", value, "the external-ca option needs a protocol= parameter");
            }
            if (externalCa.url().isEmpty()) {
                throw arguments.invalid("external-ca", value, "the external-ca option needs a url= parameter");
            }
            all.add(externalCa.map());
        }
        return all;
    }

    /// Stores one `key=value` field of `--external-ca` in the CA's JSON.
    ///
    /// @param whole the complete option value, for error messages
    private static void applyExternalCaField(
            Arguments arguments, String whole, SwarmView.ExternalCa externalCa, String key, String value)
            throws CommandFailure {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "protocol" -> {
                if (!value.equalsIgnoreCase("cfssl")) {
                    throw arguments.invalid("external-ca", whole, "unrecognized external CA protocol " + value);
                }
                externalCa.put("Protocol", "cfssl");
            }
            case "url" -> externalCa.put("URL", value);
            case "cacert" -> externalCa.put("CACert", OptionFiles.read(value));
            default -> externalCa.make("Options").put(key, value);
        }
    }

    /// Sends the swarm's changed spec with the version that was read, optionally rotating a credential.
    static void send(EngineClient engine, SwarmView swarm, Rotation rotation) throws IOException {
        RequestPath query = RequestPath.of(Operation.SWARM_UPDATE)
                .with("version", swarm.version())
                .with("rotateWorkerToken", rotation == Rotation.WORKER_TOKEN)
                .with("rotateManagerToken", rotation == Rotation.MANAGER_TOKEN)
                .with("rotateManagerUnlockKey", rotation == Rotation.UNLOCK_KEY);
        engine.post(query, swarm.spec().map());
    }

    /// Returns the value of `--listen-addr`, by default `0.0.0.0`, adding port 2377 if no port is set.
    static String listenAddress(Arguments arguments) {
        String address = arguments.text("listen-addr", "0.0.0.0:2377");
        boolean hasPort =
                address.lastIndexOf(':') > address.lastIndexOf(']') && address.indexOf(':') == address.lastIndexOf(':');
        boolean bracketed = address.startsWith("[") && address.lastIndexOf(':') > address.lastIndexOf(']');
        return hasPort || bracketed ? address : address + ":2377";
    }

    /// Returns the validated value of `--availability`, or an empty string if absent.
    static String availability(Arguments arguments) throws CommandFailure {
        if (!arguments.has("availability")) {
            return "";
        }
        String availability = arguments.text("availability").toLowerCase(Locale.ROOT);
        return switch (availability) {
            case "active", "pause", "drain" -> availability;
            default ->
                throw CommandFailure.because("invalid availability \"" + arguments.text("availability")
                        + "\", only active, pause and drain are supported");
        };
    }
}
