package io.panal.containers.lifecycle;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.panal.api.codec.Codec;
import io.panal.containerd.containers.Container.Runtime;
import io.panal.containerd.containers.CreateContainerRequest;
import io.panal.containerd.containers.DeleteContainerRequest;
import io.panal.containerd.containers.GetContainerRequest;
import io.panal.containerd.containers.ListContainersRequest;
import io.panal.containerd.containers.UpdateContainerRequest;
import io.panal.containerd.runc.Options;
import io.panal.containers.plan.ContainerOrigin;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.Crun;
import io.panal.containers.plan.IsolationPlan;
import io.panal.containers.plan.Runtimes;
import io.panal.containers.specification.ImageMounts;
import io.panal.containers.store.Containerd;
import io.panal.kernel.disk.DamagedData;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/// Reads and writes containerd's container records. Each record holds the container's plan as an extension, so no
/// other file is needed.
final class ContainerRecords {
    private static final System.Logger LOG = System.getLogger(ContainerRecords.class.getName());

    /// The name of the record extension that holds the plan and marks Panal's containers. Other programs may
    /// create containers in the same namespace.
    static final String EXTENSION = "io.panal.container";

    /// The protobuf type URL by which containerd recognizes an OCI runtime specification.
    static final String SPECIFICATION_TYPE = "types.containerd.io/opencontainers/runtime-spec/1/Spec";
    /// The protobuf type URL of an OCI process, for an exec.
    static final String PROCESS_TYPE = "types.containerd.io/opencontainers/runtime-spec/1/Process";
    /// The protobuf type URL of OCI resource limits, for `docker update`.
    static final String RESOURCES_TYPE = "types.containerd.io/opencontainers/runtime-spec/1/LinuxResources";

    /// The protobuf type URL of the runc shim's options.
    private static final String OPTIONS_TYPE = "containerd.runc.v1.Options";

    /// Serializes the container configuration that is stored in containerd's records. Delegates [ContainerOrigin]
    /// to the `core` module's codec, the only codec that can serialize the Engine API's records.
    static final JsonMapper JSON = JsonMapper.builder()
            .addModule(new SimpleModule()
                    .addSerializer(ContainerOrigin.class, new ValueSerializer<>() {
                        @Override
                        public void serialize(ContainerOrigin origin, JsonGenerator out, SerializationContext context) {
                            out.writeRawValue(new String(Codec.JSON.write(origin), StandardCharsets.UTF_8));
                        }
                    })
                    .addDeserializer(ContainerOrigin.class, new ValueDeserializer<>() {
                        @Override
                        public ContainerOrigin deserialize(JsonParser in, DeserializationContext context) {
                            return Codec.JSON.bind(context.readTree(in), ContainerOrigin.class);
                        }
                    }))
            .build();

    /// Parses a stored plan, and rejects a plan with a missing field.
    private static final ObjectReader STRICT_READER =
            JSON.readerFor(StoredPlan.class).with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    /// The content of Panal's extension in a containerd record: the container's plan and the image's digest.
    record StoredPlan(ContainerPlan plan, String image) {}

    /// A container's stored settings and creation time, as read from containerd.
    record LoadedRecord(StoredPlan kept, Instant createdAt) {}

    /// The callback for each container record that is loaded from containerd.
    interface RecordConsumer {
        /// Handles one loaded container record. An exception skips only this container.
        void accept(LoadedRecord found) throws IOException;
    }

    /// Limits the containers whose OCI `process` section is cached. A full cache is cleared.
    private static final int CACHED_PROCESSES_MAX = 256;
    /// The size of an OCI specification above which the `process` section is not cached.
    private static final int CACHED_SPECIFICATION_BYTES_MAX = 32 << 10;

    /// Caches the `process` section of OCI specifications by container ID. The section changes only while the
    /// container is stopped, and is read only while the container runs.
    private final Map<String, JsonNode> processCache = new ConcurrentHashMap<>();

    private final Containerd containerd;
    private final ContainersSettings settings;

    ContainerRecords(Containerd containerd, ContainersSettings settings) {
        this.containerd = containerd;
        this.settings = settings;
    }

    /// Returns the container's OCI runtime, by default runc. Throws for an unknown runtime name.
    private Runtimes.Program runtime(ContainerPlan plan) throws ContainersException {
        var name = plan.host()
                .isolation()
                .further()
                .flatMap(IsolationPlan.ExtraSettings::runtime)
                .orElse(Runtimes.RUNC);
        return settings.defaults()
                .runtimes()
                .find(name)
                .orElseThrow(() -> ContainersException.invalid("unknown or invalid runtime name: " + name));
    }

    /// Returns the runtime options for a container's containerd task. Only runc's shim has options.
    Any runtimeOptions(ContainerPlan plan) throws ContainersException {
        return runtimeOptions(runtime(plan));
    }

    /// Returns the shim options with the runtime's binary and state directory; an empty message for a shim other
    /// than runc's.
    Any runtimeOptions(Runtimes.Program runtime) throws ContainersException {
        if (!runtime.usesRuncShim()) {
            return Any.getDefaultInstance();
        }
        return Any.newBuilder()
                .setTypeUrl(OPTIONS_TYPE)
                .setValue(Options.newBuilder()
                        .setRoot(settings.runtimeRoot(runtime).toString())
                        .setBinaryName(Crun.command(runtime, settings.data()))
                        .build()
                        .toByteString())
                .build();
    }

    static Any toProtobufAny(String type, byte[] json) {
        return Any.newBuilder()
                .setTypeUrl(type)
                .setValue(ByteString.copyFrom(json))
                .build();
    }

    /// Creates a container's record in containerd, with the plan and the OCI specification.
    ///
    /// @return the creation time that containerd reports
    Instant create(StoredPlan storedPlan, byte[] specification) throws ContainersException {
        var runtime = runtime(storedPlan.plan());
        var record = io.panal.containerd.containers.Container.newBuilder()
                .setId(storedPlan.plan().id())
                .setImage(storedPlan.plan().image())
                .setRuntime(shim(runtime))
                .setSpec(toProtobufAny(SPECIFICATION_TYPE, specification))
                .setSnapshotter(Containerd.SNAPSHOTTER)
                .setSnapshotKey(storedPlan.plan().id())
                .putExtensions(EXTENSION, toProtobufAny(EXTENSION, JSON.writeValueAsBytes(storedPlan)))
                .putAllLabels(gcReferenceLabels(storedPlan.plan()))
                .build();
        var request = CreateContainerRequest.newBuilder().setContainer(record).build();
        var created = Containerd.call(() -> containerd.containers().create(request));
        return instant(created.getContainer().getCreatedAt());
    }

    /// Returns the labels that protect a container's mounted images from containerd's garbage collection.
    private static Map<String, String> gcReferenceLabels(ContainerPlan plan) {
        var labels = new HashMap<String, String>();
        for (var image : ImageMounts.images(plan)) {
            if (!image.chain().isEmpty()) {
                labels.put(
                        "containerd.io/gc.ref.snapshot.%s/%d".formatted(Containerd.SNAPSHOTTER, labels.size()),
                        image.chain());
            }
        }
        return labels;
    }

    /// Returns the shim's name and options for a container's record in containerd.
    private Runtime.Builder shim(Runtimes.Program runtime) throws ContainersException {
        var shim = Runtime.newBuilder().setName(runtime.shim());
        return runtime.usesRuncShim() ? shim.setOptions(runtimeOptions(runtime)) : shim;
    }

    /// Replaces a container's OCI runtime specification, with effect from the next start.
    void updateSpecification(String id, byte[] specification) throws ContainersException {
        var record = io.panal.containerd.containers.Container.newBuilder()
                .setId(id)
                .setSpec(toProtobufAny(SPECIFICATION_TYPE, specification))
                .build();
        var request = UpdateContainerRequest.newBuilder().setContainer(record);
        request.getUpdateMaskBuilder().addPaths("spec");
        processCache.remove(id);
        var _ = Containerd.call(() -> containerd.containers().update(request.build()));
    }

    /// Replaces the container's settings in the containerd record, and leaves the OCI specification unchanged.
    void update(StoredPlan storedPlan) throws ContainersException {
        var record = io.panal.containerd.containers.Container.newBuilder()
                .setId(storedPlan.plan().id())
                .putExtensions(EXTENSION, toProtobufAny(EXTENSION, JSON.writeValueAsBytes(storedPlan)))
                .build();
        var request = UpdateContainerRequest.newBuilder().setContainer(record);
        request.getUpdateMaskBuilder().addPaths("extensions." + EXTENSION);
        var _ = Containerd.call(() -> containerd.containers().update(request.build()));
    }

    /// Deletes a container's record from containerd. Idempotent.
    void delete(String id) throws ContainersException {
        processCache.remove(id);
        var request = DeleteContainerRequest.newBuilder().setId(id).build();
        Containerd.callIgnoringMissing(() -> containerd.containers().delete(request));
    }

    /// Streams the containerd records of all Panal containers to a callback, one gRPC message each. Logs and skips
    /// an unreadable or rejected record.
    ///
    /// @param expected the IDs that probably have a record. Unlisted IDs are fetched one by one, because one
    ///     oversized record ends the list
    /// @return the IDs of all records, including skipped records
    Set<String> readAll(Set<String> expected, RecordConsumer receiver) throws ContainersException {
        var ids = new HashSet<String>();
        var request = ListContainersRequest.getDefaultInstance();
        try {
            // Without a deadline, because the time grows with the number of containers.
            var all = Containerd.call(
                    () -> containerd.containers().withDeadline(null).listStream(request));
            while (Containerd.call(all::hasNext)) {
                var record = all.next().getContainer();
                ids.add(record.getId());
                read(record, receiver);
            }
        } catch (ContainersException failed) {
            if (failed.reason() == ContainersException.Reason.UNAVAILABLE) {
                throw failed;
            }
            LOG.log(Level.WARNING, () -> "cannot list all containers, asking for each reason=" + failed.text());
        }
        for (String id : expected) {
            if (!ids.contains(id) && readOne(id, receiver)) {
                ids.add(id);
            }
        }
        return ids;
    }

    /// Fetches one container's record, and passes the record to the callback.
    ///
    /// @return false if there is no record
    private boolean readOne(String id, RecordConsumer receiver) throws ContainersException {
        try {
            read(get(id), receiver);
        } catch (ContainersException failed) {
            switch (failed.reason()) {
                case MISSING -> {
                    return false;
                }
                case UNAVAILABLE -> throw failed;
                case CONFLICT, INVALID, FAILED -> logSkippedRecord(id, failed);
            }
        }
        return true;
    }

    /// Parses Panal's settings from a containerd record, and passes the result to `receiver`. Skips foreign and
    /// corrupt records.
    private void read(io.panal.containerd.containers.Container record, RecordConsumer receiver) {
        var extension = record.getExtensionsMap().get(EXTENSION);
        if (extension == null) {
            return;
        }
        try {
            StoredPlan kept = STRICT_READER.readValue(extension.getValue().newInput());
            if (!kept.plan().id().equals(record.getId())) {
                throw new IOException("the record describes another container");
            }
            receiver.accept(new LoadedRecord(withInternedLabels(kept), instant(record.getCreatedAt())));
        } catch (IOException | RuntimeException damaged) {
            // A damaged value fails with any exception, wherever it is first used.
            logSkippedRecord(record.getId(), damaged);
        }
    }

    /// Returns the plan with interned labels. All containers of an image inherit the image's labels, which may
    /// take megabytes.
    private static StoredPlan withInternedLabels(StoredPlan kept) {
        var labels = new HashMap<String, String>();
        kept.plan().labels().forEach((key, value) -> labels.put(key.intern(), value.intern()));
        return new StoredPlan(kept.plan().withLabels(labels), kept.image());
    }

    private static void logSkippedRecord(String id, Exception reason) {
        LOG.log(
                Level.ERROR,
                () -> "set aside a container whose record cannot be read; its files stay id=%s reason=%s"
                        .formatted(id, DamagedData.reason(reason)));
    }

    /// Fetches one container's record from containerd.
    private io.panal.containerd.containers.Container get(String id) throws ContainersException {
        var request = GetContainerRequest.newBuilder().setId(id).build();
        return Containerd.call(() -> containerd.containers().get(request)).getContainer();
    }

    /// Returns the `process` section of a container's OCI specification, which callers must not modify. Cached,
    /// because health checks need the section every few seconds.
    JsonNode mainProcess(String id) throws ContainersException {
        JsonNode process = processCache.get(id);
        if (process == null) {
            byte[] specification = get(id).getSpec().getValue().toByteArray();
            process = JsonMapper.shared().readTree(specification).path("process");
            if (processCache.size() >= CACHED_PROCESSES_MAX) {
                processCache.clear();
            }
            if (specification.length <= CACHED_SPECIFICATION_BYTES_MAX) {
                processCache.put(id, process);
            }
        }
        return process;
    }

    /// Fetches a container's OCI runtime specification from containerd.
    JsonNode specification(String id) throws ContainersException {
        return JsonMapper.shared().readTree(get(id).getSpec().getValue().toByteArray());
    }

    /// Converts a protobuf timestamp to Java's type.
    static Instant instant(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
    }
}
