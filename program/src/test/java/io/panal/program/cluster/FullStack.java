package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Deployment;
import io.panal.api.model.Label;
import io.panal.api.model.User;
import io.panal.api.request.Operation;
import io.panal.api.setting.Access;
import io.panal.api.setting.Grant;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.ValueType;
import io.panal.core.access.StackLimit;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Simulates a deployer who fills each [StackLimit] of a stack until the leader rejects more, and then calls each
/// permitted [Operation].
///
/// The limits on values and memory cannot be filled with every kind of content at once. Each of [#COUNT] stacks
/// therefore fills the limits differently, and uses a share of the [LargeSpecs].
final class FullStack {
    static final int COUNT = 10;
    static final int TASKS = 100;
    /// The secret name that the example values in the label table refer to.
    static final String SHARED_SECRET = ValueType.SECRET_NAME.example();

    interface Api {
        /// Sends a request to the Engine API, and returns the status and JSON body.
        ///
        /// @param target the path including the query string
        Reply send(String method, String target, String body);
    }

    record Reply(int status, JsonNode body) {
        boolean isSuccess() {
            return status < 300;
        }

        JsonNode require() {
            assertThat(status).as("%s", body).isLessThan(300);
            return body;
        }
    }

    final String name;
    /// The rejection message, by shape name, of each spec shape that the leader did not accept in any size.
    final Map<String, String> refusedShapes = new TreeMap<>();

    private final int number;
    private final Api api;
    private final String image;
    private final List<String> services = new ArrayList<>();
    private final List<String> fillers = new ArrayList<>();
    private final Map<String, String> fileIds = new TreeMap<>();
    private int objects;
    private int deployments = 1;

    FullStack(int number, String image, Api api) {
        this.number = number;
        this.name = "s" + number;
        this.image = image;
        this.api = api;
    }

    /// Returns the rights of the stack's deployer, with all grants.
    static User.Rights rights(int number) {
        var grants = new User.Grants(
                List.of("*.test"), List.of(), List.of(), List.of(SHARED_SECRET), List.of(SHARED_SECRET));
        return new User.Rights(false, List.of(), List.of("s" + number), grants, TASKS)
                .withFeatures(List.of(Grant.values()));
    }

    /// Returns the body of the administrator's request that creates [#SHARED_SECRET], whose content is an
    /// `htpasswd` line.
    static String sharedSecret() {
        byte[] line = ("ana:$2y$05$" + "a".repeat(53)).getBytes(StandardCharsets.UTF_8);
        return JsonNodeFactory.instance
                .objectNode()
                .put("Name", SHARED_SECRET)
                .put("Data", Base64.getEncoder().encodeToString(line))
                .toString();
    }

    void fill() {
        fillLimit(StackLimit.NETWORKS);
        fileIds.put(
                "SECRET_ID",
                createFile("secret", "secret", "x").require().path("ID").asString());
        fileIds.put(
                "CONFIG_ID",
                createFile("config", "config", "{{.Task.ID}}")
                        .require()
                        .path("ID")
                        .asString());
        List<LargeSpecs.Shape> shapes = LargeSpecs.all();
        // Small at first, so that each shape has room whatever the others take.
        Map<String, LargeSpecs.Shape> accepted = new LinkedHashMap<>();
        for (int index = number; index < shapes.size(); index += COUNT) {
            LargeSpecs.Shape shape = shapes.get(index);
            Reply reply = create(shape.inflation(), 1);
            if (reply.isSuccess()) {
                accepted.put(services.getLast(), shape);
            } else {
                refusedShapes.put(shape.name(), reply.body().path("message").asString());
            }
        }
        Stream.of(StackLimit.FILES, StackLimit.VOLUMES, StackLimit.ROUTES).forEach(this::fillLimit);
        accepted.forEach(this::inflate);
        addCostlyCombination();
        Stream.of(StackLimit.values()).forEach(this::fillLimit);
        fillDownFrom(1, size -> create((_, _) -> {}, size));
    }

    /// Creates objects until the stack reaches the limit. The switch is exhaustive, so a new limit does not
    /// compile without a case here.
    private void fillLimit(StackLimit limit) {
        Runnable filling = switch (limit) {
            // This limit is a user's, and takes nothing from one stack.
            case STACKS -> () -> {};
            case NETWORKS ->
                () -> fillDownFrom(
                        1,
                        _ -> post(
                                "/networks/create",
                                newStackObject("net" + ++objects).put("Driver", "overlay")));
            case FILES ->
                () -> fillDownFrom(1, _ -> {
                    Reply reply = createFile("config", "file" + ++objects, "x");
                    if (reply.isSuccess()) {
                        fillers.add(reply.body().path("ID").asString());
                    }
                    return reply;
                });
            case FILE_BYTES ->
                () -> {
                    removeFillers(20);
                    fillDownFrom(500_000, size -> createFile("config", "file" + ++objects, "x".repeat(size)));
                };
            case VOLUMES ->
                () -> fillDownFrom(
                        number % 3 == 2 ? 8 : limit.max() - COUNT,
                        size -> create(
                                (spec, count) ->
                                        mountVolumes(spec, spec.path("Name").asString(), count),
                                size));
            case ROUTES ->
                () -> fillDownFrom(
                        limit.max() / 2,
                        size -> create(
                                (spec, count) ->
                                        LargeSpecs.addLabel(Label.HTTPS, count, spec.withObject("/Labels"), spec),
                                size));
            case SPEC_BYTES ->
                () -> create(
                        (spec, count) ->
                                spec.withArray(LargeSpecs.CONTAINER + "/Env").add("A=" + "x".repeat(count)),
                        limit.max() - 1024);
            case SPEC_VALUES, VALUES ->
                () -> fillDownFrom(
                        StackLimit.SPEC_VALUES.max() - 100,
                        size -> create(
                                (spec, count) -> IntStream.range(0, count)
                                        .forEach(key ->
                                                spec.withObject("/Labels").put("k" + key, "")),
                                size));
        };
        filling.run();
    }

    private void removeFillers(int count) {
        for (int i = 0; i < count && !fillers.isEmpty(); i++) {
            api.send("DELETE", "/configs/" + fillers.removeLast(), "").require();
        }
    }

    /// Creates objects, starting at size `largest` and shrinking after each rejection, until size 1 is rejected.
    private static void fillDownFrom(int largest, IntFunction<Reply> creation) {
        int created = 0;
        int size = largest;
        while (size > 0) {
            Reply reply = creation.apply(size);
            assertThat(reply.status()).as("%s", reply.body()).isLessThan(500);
            assertThat(created++).as("objects without a refusal").isLessThan(2_000);
            size = reply.isSuccess() ? size : size == 1 ? 0 : Math.max(1, size / 4);
        }
    }

    private static void mountVolumes(ObjectNode spec, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            ObjectNode labels = LargeSpecs.mount(spec, prefix + "v" + i).put(Label.VOLUME_WRITERS.key(), "many");
            LargeSpecs.addLabel(Label.VOLUME_STANDBY, 1, labels, spec);
        }
    }

    /// Fills the stack's remaining capacity with a combination, chosen by the stack's number, whose cost is the
    /// product of two limits.
    private void addCostlyCombination() {
        String prefix = largestVolumeGroup();
        switch (number) {
            case 0 ->
                fillDownFrom(
                        StackLimit.VOLUMES.max() - COUNT,
                        size -> create((spec, count) -> mountVolumes(spec, prefix, count), size));
            case 1 -> fillDownFrom(20, size -> create((spec, count) -> mountVolumes(spec, prefix, count), size));
            case 3 ->
                fillDownFrom(
                        64, size -> create((spec, count) -> mountVolumes(replicate(spec, count), prefix, 40), size));
            case 4 ->
                fillDownFrom(
                        64,
                        size -> create(
                                (spec, count) -> IntStream.rangeClosed(1, StackLimit.NETWORKS.max())
                                        .forEach(network -> replicate(spec, count)
                                                .withArray("/TaskTemplate/Networks")
                                                .addObject()
                                                .put("Target", name + "_net" + network)),
                                size));
            case 5, 6 -> {
                removeFillers(1);
                String id = createFile("config", "large", "{{env \"A\"}}".repeat(number == 5 ? 20_000 : 1_000))
                        .require()
                        .path("ID")
                        .asString();
                fillDownFrom(64, size -> create((spec, count) -> useConfig(replicate(spec, count), "large", id), size));
            }
            default ->
                fillDownFrom(
                        1,
                        size -> create((spec, _) -> spec.withObject("/Labels").put(Label.FENCE.key(), "true"), size));
        }
    }

    private String largestVolumeGroup() {
        return api.send("GET", "/services", "")
                .require()
                .valueStream()
                .map(service -> service.path("Spec"))
                .max(Comparator.comparingInt(
                        spec -> spec.findValues("VolumeOptions").size()))
                .orElseThrow(() -> new AssertionError(name + " has no service: " + refusedShapes))
                .path("Name")
                .asString();
    }

    static ObjectNode replicate(ObjectNode spec, int replicas) {
        spec.withObject("/Mode/Replicated").put("Replicas", replicas);
        return spec;
    }

    void useConfig(ObjectNode spec, String config, String id) {
        spec.withArray(LargeSpecs.CONTAINER + "/Configs")
                .addObject()
                .put("ConfigID", id)
                .put("ConfigName", name + "_" + config)
                .putObject("File")
                .put("Name", "/" + config)
                .put("UID", "0")
                .put("GID", "0");
    }

    private ObjectNode newStackObject(String suffix) {
        ObjectNode object = JsonNodeFactory.instance.objectNode().put("Name", name + "_" + suffix);
        object.putObject("Labels").put(Deployment.STACK, name);
        return object;
    }

    /// Creates a secret or config, as a template if the text has a placeholder. If `suffix` equals `kind`, the
    /// object gets all labels that deployers may set on that kind.
    Reply createFile(String kind, String suffix, String text) {
        ObjectNode file = newStackObject(suffix)
                .put("Data", Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
        if (text.contains("{{")) {
            file.putObject("Templating").put("Name", "golang");
        }
        if (suffix.equals(kind)) {
            // The labels of a receiver need a chat's URL as the content.
            LargeSpecs.labelsOfDeployers().stream()
                    .filter(label -> label.access() != Access.OWN_RECEIVER)
                    .filter(label -> label.places().contains(LabelPlace.valueOf(kind.toUpperCase(Locale.ROOT))))
                    .forEach(label -> LargeSpecs.addLabel(label, 1_000, file.withObject("/Labels"), file));
        }
        return post("/" + kind + "s/create", file);
    }

    private ObjectNode buildSpec(String service, LargeSpecs.Inflation inflation, int size) {
        ObjectNode spec = newStackObject("").put("Name", service);
        spec.withObject(LargeSpecs.CONTAINER).put("Image", image);
        spec.withObject("/TaskTemplate/RestartPolicy")
                .put("Delay", Duration.ofMinutes(10).toNanos());
        inflation.apply(spec, size);
        return spec;
    }

    Reply create(LargeSpecs.Inflation inflation, int size) {
        String service = name + "_w" + ++objects;
        Reply reply =
                post("/services/create?companions=&deployment=d" + deployments, buildSpec(service, inflation, size));
        if (reply.isSuccess()) {
            services.add(service);
        }
        return reply;
    }

    /// Updates a service to the largest size of the spec shape that the leader accepts, halving the size after
    /// each rejection.
    private void inflate(String service, LargeSpecs.Shape shape) {
        for (int size = StackLimit.SPEC_VALUES.max() - 100; size > 1; size /= 2) {
            if (update(service, "", shape.inflation(), size).isSuccess()) {
                return;
            }
        }
    }

    Reply update(String service, String query, LargeSpecs.Inflation inflation, int size) {
        long version = inspect("/services/" + service).at("/Version/Index").asLong();
        return post(
                "/services/%s/update?deployment=d%d&version=%d%s".formatted(service, deployments, version, query),
                buildSpec(service, inflation, size));
    }

    private JsonNode inspect(String path) {
        return api.send("GET", path, "").require();
    }

    private Reply post(String target, JsonNode body) {
        String text = body.toString();
        for (var file : fileIds.entrySet()) {
            text = text.replace(file.getKey(), file.getValue());
        }
        return api.send("POST", target, text);
    }

    /// Creates a stack whose rollback takes much of the leader's time: three templated configs of
    /// 1 MB, six services without replicas that use the configs, and three small services.
    void createTemplatedStack() {
        Map<String, String> configs = new TreeMap<>();
        for (String config : List.of("a", "b", "c")) {
            configs.put(
                    config,
                    createFile("config", config, "{{env \"A\"}}".repeat(90_000))
                            .require()
                            .path("ID")
                            .asString());
        }
        String small = createFile("config", "small", "{{.Task.ID}}")
                .require()
                .path("ID")
                .asString();
        for (int i = 0; i < 6; i++) {
            create((spec, _) -> configs.forEach((config, id) -> useConfig(replicate(spec, 0), config, id)), 1)
                    .require();
        }
        for (int i = 0; i < 3; i++) {
            create((spec, _) -> useConfig(spec, "small", small), 1).require();
        }
    }

    /// Removes the newest `count` services in a separate deployment, and rolls the stack back to the preceding
    /// release.
    Reply removeAndRollBack(int count) {
        int release = inspect(Operation.STACK_RELEASES.path(name))
                .at("/Releases/0/Number")
                .asInt();
        deployments++;
        services.reversed().stream()
                .limit(count)
                .forEach(service ->
                        api.send("DELETE", "/services/%s?deployment=d%d".formatted(service, deployments), ""));
        return api.send("POST", Operation.STACK_ROLLBACK.path(name) + "?release=" + release, "");
    }

    /// Calls each operation that deployers may use, on the stack's largest object of the matching kind. Skips
    /// service removal, registry requests and operations in containers.
    ///
    /// @return the HTTP status of each operation
    Map<Operation, Integer> callOperations() {
        Map<Operation, Integer> statuses = new EnumMap<>(Operation.class);
        Map<Operation.Subject, String> targets = new EnumMap<>(Operation.Subject.class);
        targets.put(Operation.Subject.NONE, name);
        targets.put(Operation.Subject.SERVICE, largestVolumeGroup());
        targets.put(Operation.Subject.VOLUME, targets.get(Operation.Subject.SERVICE) + "v0");
        JsonNode nodes = inspect("/nodes");
        for (Operation operation : Operation.values()) {
            boolean isOpen = operation.right() == Access.Right.DEPLOY || operation.right() == Access.Right.VIEW;
            // A request for a registry would leave the test's network.
            if (!isOpen
                    || operation.place() == Operation.Place.TASK
                    || operation.access() == Access.REGISTRY
                    || operation == Operation.SERVICE_REMOVE) {
                continue;
            }
            String target = targets.computeIfAbsent(
                    operation.subject(),
                    subject -> inspect(Operation.Verb.LIST.of(subject.name()).pattern())
                            .valueStream()
                            .max(Comparator.comparingInt(
                                    object -> object.toString().length()))
                            .map(object ->
                                    object.path(object.has("ID") ? "ID" : "Id").asString())
                            .orElse(name));
            boolean hasBody = operation.method().equals("POST");
            Operation.Subject source =
                    operation.subject() == Operation.Subject.NONE ? Operation.Subject.SERVICE : operation.subject();
            JsonNode object = hasBody
                    ? api.send("GET", Operation.Verb.INSPECT.of(source.name()).path(targets.get(source)), "")
                            .body()
                    : LargeSpecs.json("{}");
            if (object.at("/Spec/TaskTemplate") instanceof ObjectNode template) {
                template.put("ForceUpdate", ++objects);
            }
            String query = hasBody
                    ? "?deployment=d%d&release=1&command=true&version=%d&node=%s"
                            .formatted(
                                    ++deployments,
                                    object.at("/Version/Index").asLong(0),
                                    nodes.get(objects % nodes.size()).path("ID").asString())
                    : operation == Operation.SYSTEM_EVENTS ? "?since=1&until=2" : "?stdout=1";
            statuses.put(
                    operation,
                    api.send(
                                    operation.method(),
                                    operation.path(target) + query,
                                    object.has("Spec") ? object.path("Spec").toString() : "")
                            .status());
        }
        return statuses;
    }
}
