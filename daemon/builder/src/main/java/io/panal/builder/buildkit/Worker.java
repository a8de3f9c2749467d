package io.panal.builder.buildkit;

import io.panal.buildkit.caps.APICap;
import io.panal.buildkit.ops.Platform;
import io.panal.buildkit.worker.BuildkitVersion;
import io.panal.buildkit.worker.WorkerRecord;
import java.util.List;

/// Describes this host's capabilities to BuildKit's clients.
///
/// Attestations are advertised although unsupported, so that buildx sends the request and Panal's error can give a
/// remedy. Source of the names: BuildKit's `frontend/gateway/pb/caps.go`, `solver/pb/caps.go` and `worker/label`.
final class Worker {
    /// The features of BuildKit's gateway API that this engine advertises to clients.
    private static final List<String> GATEWAY_CAPABILITIES = List.of(
            "solve.base",
            "resolveimage",
            "resolveimage.resolvemode",
            "return",
            "importcaches",
            "proto.refarray",
            "reference.output",
            "frontend.inputs",
            "gateway.solve.metadata",
            "gateway.solve.evaluate",
            "gateway.evaluate",
            "frontend.caps");
    /// The features of BuildKit's solver (LLB) that this engine advertises to clients.
    private static final List<String> LLB_CAPABILITIES = List.of(
            "source.image",
            "constraints",
            "platform",
            "meta.description",
            "exporter.multiple",
            "exporter.image.attestations",
            "gc.freespacefilter");

    /// The engine's ID, reported as the BuildKit worker ID.
    private final String id;
    /// The version of Panal, reported as the BuildKit version.
    private final String version;
    /// Supplies the host gateway IP address that is reported to build clients.
    private final Builds builds;

    /// Creates the description of this engine as a BuildKit worker.
    ///
    /// @param id the engine's ID
    /// @param version the version of Panal
    Worker(String id, String version, Builds builds) {
        this.id = id;
        this.version = version;
        this.builds = builds;
    }

    /// Returns Panal's version in the form of a BuildKit version.
    BuildkitVersion version() {
        return BuildkitVersion.newBuilder()
                .setPackage("panal")
                .setVersion(version)
                .build();
    }

    /// Describes this engine as a BuildKit worker: ID, platform, version and labels.
    WorkerRecord describe() {
        var here = io.panal.images.manifest.Platform.ofHost();
        WorkerRecord.Builder worker = WorkerRecord.newBuilder()
                .setID(id)
                // This label tells the client that images can be exported as archives.
                .putLabels("org.mobyproject.buildkit.worker.snapshotter", "overlayfs")
                .addPlatforms(Platform.newBuilder()
                        .setArchitecture(here.architecture())
                        .setOS(here.os())
                        .setVariant(here.variant()))
                .setBuildkitVersion(version());
        builds.gateway()
                .ifPresent(
                        address -> worker.putLabels("org.mobyproject.buildkit.worker.moby.host-gateway-ip", address));
        return worker.build();
    }

    /// Returns the features of BuildKit's gateway API to advertise to clients.
    static List<APICap> gatewayCapabilities() {
        return toCapabilities(GATEWAY_CAPABILITIES);
    }

    /// Returns the features of BuildKit's solver (LLB) to advertise to clients.
    static List<APICap> llbCapabilities() {
        return toCapabilities(LLB_CAPABILITIES);
    }

    private static List<APICap> toCapabilities(List<String> names) {
        return names.stream()
                .map(name -> APICap.newBuilder().setID(name).setEnabled(true).build())
                .toList();
    }
}
