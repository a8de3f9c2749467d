package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.Cli;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Session.Dependencies;
import io.panal.cli.command.Session.Streams;
import io.panal.cli.command.Subcommand;
import io.panal.client.deploy.ImagePinning;
import io.panal.client.deploy.ObjectKind;
import io.panal.client.deploy.Rollout;
import io.panal.client.deploy.StackDeployment;
import io.panal.client.deploy.TargetStack;
import io.panal.client.engine.EngineTransport;
import io.panal.client.engine.Response;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.compose.tree.Place;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Runs Panal's CLI and stack deployments against a simulated swarm, and records the output and the mutating API
/// requests.
final class StackClient {
    private static final String STACK = "shop";

    private final SimulatedSwarm swarm;
    private final SimulatedMachine manager;
    private final List<String> changes = new ArrayList<>();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Map<String, String> environment;
    private RequestInterceptor interceptor = (_, _) -> {};
    private int requests;

    StackClient(SimulatedSwarm swarm, SimulatedMachine manager) {
        this.swarm = swarm;
        this.manager = manager;
        this.environment = new LinkedHashMap<>(Map.of("DOCKER_HOST", "tcp://" + manager, "HOME", "/nowhere"));
    }

    /// A callback that runs just before each API request, to inject faults or concurrent changes.
    @FunctionalInterface
    interface RequestInterceptor {
        /// Runs just before the client sends a request.
        ///
        /// @param number the request's sequence number, starting at 1
        /// @param request the request's method and path
        /// @throws IOException to simulate an interrupted client
        void before(int number, String request) throws IOException;
    }

    void setInterceptor(RequestInterceptor next) {
        interceptor = next;
        requests = 0;
    }

    /// Returns the mutating requests since the previous call, in order and without versions.
    List<String> takeChanges() {
        List<String> made = List.copyOf(changes);
        changes.clear();
        return made;
    }

    String takeOutput() {
        String text = output.toString(StandardCharsets.UTF_8);
        output.reset();
        return text;
    }

    int deploy(TargetStack target) {
        return run((_, session) -> {
            var changed = deployment(session, target, false).run();
            Rollout.await(session, STACK, changed, Duration.ofMinutes(2), false);
            return 0;
        });
    }

    /// Deploys the stack without waiting for the tasks, and returns the exit code.
    int deployDetached(TargetStack target, boolean prune) {
        return run((_, session) -> {
            deployment(session, target, prune).run();
            return 0;
        });
    }

    String preview(TargetStack target) {
        takeOutput();
        run((_, session) -> {
            session.out().print(deployment(session, target, true).preview());
            return 0;
        });
        return takeOutput();
    }

    private static StackDeployment deployment(Session session, TargetStack target, boolean prune)
            throws CommandFailure {
        var pinning = new ImagePinning(ImagePinning.Resolution.ALWAYS, Path.of("/nowhere"), false);
        return new StackDeployment(session, target, pinning, prune);
    }

    int panal(String... words) {
        return cli(List.of()).run(List.of(words), environment(), streams());
    }

    /// Runs `panal stack deploy` for the stack `shop`, and returns the exit code.
    ///
    /// @param file the content of the compose file
    int deploy(String file, String... options) {
        List<String> words = new ArrayList<>(List.of("stack", "deploy", "-f", "-", STACK));
        words.addAll(List.of(options));
        var input = new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8));
        return cli(List.of()).run(words, environment(), streams(input));
    }

    int run(Subcommand.Action action) {
        CommandUsage usage = CommandUsage.of("panal act", "", "Act", "", CommandUsage.Arity.NONE);
        return cli(List.of(new Subcommand.Leaf(usage, action))).run(List.of("act"), environment(), streams());
    }

    /// Runs a command, asserts the exit status, and returns the output.
    String expect(int status, String command) {
        takeOutput();
        int ended = panal(command.split(" "));
        String text = takeOutput();
        assertThat(ended).as(text).isEqualTo(status);
        return text;
    }

    /// Returns the mutable map of environment variables for subsequent commands.
    Map<String, String> environment() {
        return environment;
    }

    private Streams streams() {
        return streams(InputStream.nullInputStream());
    }

    private Streams streams(InputStream input) {
        var out = new PrintStream(output, true, StandardCharsets.UTF_8);
        return new Streams(input, out, out, false);
    }

    private Cli cli(List<Subcommand> more) {
        World world = swarm.world();
        return new Cli(
                more,
                new Dependencies(
                        _ -> new RecordingTransport(new SimulatedEngine(swarm, manager)),
                        world::now,
                        () -> Duration.between(World.BEGINNING, world.now()),
                        world::advance));
    }

    private final class RecordingTransport implements EngineTransport {
        private final EngineTransport daemon;

        RecordingTransport(EngineTransport daemon) {
            this.daemon = daemon;
        }

        @Override
        public Response send(String method, String path, String headers, byte[] body) throws IOException {
            requests++;
            interceptor.before(requests, method + " " + path);
            Response response = daemon.send(method, path, headers, body);
            if (!method.equals("GET")
                    && !method.equals("HEAD")
                    && !path.contains("/check")
                    && response.status() < 300) {
                changes.add(method + " " + path.replaceFirst("^/v[0-9.]+", "").replaceFirst("\\?.*", ""));
            }
            return response;
        }

        @Override
        public void close() throws IOException {
            daemon.close();
        }
    }

    /// Builds a [TargetStack] for tests, in which each service uses all previously added secrets, configs and
    /// networks.
    static final class StackBuilder {
        private final Map<ObjectKind, List<JsonObject>> parts = new LinkedHashMap<>();
        private final List<JsonObject> services = new ArrayList<>();
        private final List<TargetStack.External> outside = new ArrayList<>();

        StackBuilder file(ObjectKind kind, String name, String content) {
            String data = Base64.getEncoder().encodeToString(content.getBytes(StandardCharsets.UTF_8));
            return part(kind, "{\"Name\": \"shop_%s\", \"Data\": \"%s\"}".formatted(name, data));
        }

        StackBuilder network(String name) {
            return part(ObjectKind.NETWORK, "{\"Name\": \"shop_%s\", \"Driver\": \"overlay\"}".formatted(name));
        }

        StackBuilder external(ObjectKind kind, String name) {
            outside.add(new TargetStack.External(kind, name, new Place("compose.yaml", 7, 3)));
            return this;
        }

        private StackBuilder part(ObjectKind kind, String body) {
            parts.computeIfAbsent(kind, _ -> new ArrayList<>()).add(addStackLabel(parseJson(body)));
            return this;
        }

        /// Adds a service to the stack.
        ///
        /// @param extraFields further JSON fields of the service's spec, each preceded by a comma
        StackBuilder service(String name, String image, String extraFields) {
            var spec = addStackLabel(parseJson("{\"Name\": \"shop_%s\"%s}".formatted(name, extraFields)));
            spec.make("Labels").put("com.docker.stack.image", image);
            JsonObject container = spec.make("TaskTemplate.ContainerSpec").put("Image", image);
            container.put("Secrets", references(ObjectKind.SECRET, "Secret"));
            container.put("Configs", references(ObjectKind.CONFIG, "Config"));
            List<Object> networks = new ArrayList<>();
            for (JsonObject network : parts.getOrDefault(ObjectKind.NETWORK, List.of())) {
                networks.add(
                        parseJson("{\"Target\": \"%s\", \"Aliases\": [\"%s\"]}".formatted(network.text("Name"), name))
                                .map());
            }
            spec.make("TaskTemplate").put("Networks", networks);
            services.add(spec);
            return this;
        }

        private List<Object> references(ObjectKind kind, String word) {
            List<Object> references = new ArrayList<>();
            for (JsonObject file : parts.getOrDefault(kind, List.of())) {
                references.add(parseJson(
                                "{\"File\": {\"Name\": \"/%1$s\", \"UID\": \"0\", \"GID\": \"0\", \"Mode\": 292}, \"%2$sName\": \"%1$s\"}"
                                        .formatted(file.text("Name"), word))
                        .map());
            }
            return references;
        }

        TargetStack target() {
            return new TargetStack(STACK, parts, services, outside, List.of(), Map.of());
        }

        private static JsonObject addStackLabel(JsonObject body) {
            body.make("Labels").put("com.docker.stack.namespace", STACK);
            return body;
        }

        private static JsonObject parseJson(String json) {
            try {
                return JsonObject.of(Json.read(json.getBytes(StandardCharsets.UTF_8)));
            } catch (IOException wrong) {
                throw new IllegalArgumentException(json, wrong);
            }
        }
    }
}
