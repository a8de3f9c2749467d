package io.panal.builder.buildkit;

import io.grpc.StatusRuntimeException;
import io.panal.api.request.Query;
import io.panal.api.text.Printable;
import io.panal.builder.dockerfile.BuildException;
import io.panal.buildkit.control.Exporter;
import io.panal.containers.store.StoredImage;
import io.panal.http.Call;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Serves `POST /build?version=2` for libraries and for Docker clients before version 23, which may open a session
/// but do not request the build through gRPC.
///
/// Source: Docker CLI 20.10, `image/build_buildkit.go`; moby's `builder/builder-next/builder.go`.
final class LegacyBuildEndpoint {
    /// The query parameters of `POST /build` that only the classic builder honours, as in Docker. A BuildKit build
    /// prints a warning instead.
    private static final List<String> CLASSIC_ONLY_PARAMETERS = List.of(
            "memory",
            "memswap",
            "cpushares",
            "cpuperiod",
            "cpuquota",
            "cpusetcpus",
            "cpusetmems",
            "isolation",
            "securityopt");

    /// The connected client sessions, by session ID.
    private final AwaitedObjects<BuildSession> sessions;
    /// Builds the requested images from Dockerfiles.
    private final Frontend frontend;
    /// Tags or pushes built images, or sends the output to the client.
    private final Exports exports;
    /// The thread of each running build by `buildid`, so that a build can be cancelled.
    private final Map<String, Thread> running = new ConcurrentHashMap<>();

    LegacyBuildEndpoint(AwaitedObjects<BuildSession> sessions, Frontend frontend, Exports exports) {
        this.sessions = sessions;
        this.frontend = frontend;
        this.exports = exports;
    }

    /// Handles `POST /build/cancel`: interrupts the build with the ID in the query, if running.
    void cancel(Call call) throws IOException {
        Thread build = running.get(call.query().text("id"));
        if (build != null) {
            build.interrupt();
        }
        call.exchange().respondEmpty(200);
    }

    /// Runs the build that the query describes, and streams progress and the result as JSON lines.
    ///
    /// @param body the context, unless the parameter `remote` names another context
    void build(Call call, Path body) throws IOException {
        Query query = call.query();
        Map<String, String> attributes = toFrontendAttributes(query);
        List<Exporter> exporters = exporters(query);
        BuildJob job = new BuildJob(query.text("session"), false);
        try {
            Exports.validate(exporters, job.progress());
        } catch (BuildException refused) {
            throw new HttpRefusal(400, String.valueOf(refused.getMessage()));
        }
        for (String name : CLASSIC_ONLY_PARAMETERS) {
            if (!List.of("", "0", "default", "null", "[]").contains(query.text(name))) {
                job.progress().warn("%s is ignored: only the classic builder honours it".formatted(name));
            }
        }
        Optional<Path> context = query.text("remote").isEmpty() ? Optional.of(body) : Optional.empty();
        String id = query.text("buildid");
        running.put(id, Thread.currentThread());
        try (JsonLinesResponse lines = new JsonLinesResponse(call.exchange())) {
            Thread progressThread =
                    Thread.ofVirtual().name("build-progress").start(() -> streamProgress(job.progress(), lines));
            try {
                StoredImage image =
                        frontend.build(job, new Frontend.Request("dockerfile.v0", attributes, Map.of(), context));
                BuildSession session = job.session(sessions);
                Map<String, String> metadata = exports.run(job.progress(), session, image, exporters);
                finishProgress(job.progress(), progressThread);
                if (metadata.containsKey("containerimage.config.digest")) {
                    lines.sendAux(
                            "moby.image.id",
                            node -> node.putObject("aux")
                                    .put("ID", image.configuration().id()));
                }
            } catch (StatusRuntimeException failed) {
                finishProgress(job.progress(), progressThread);
                lines.fail(String.valueOf(failed.getStatus().getDescription()));
            } catch (IOException failed) {
                finishProgress(job.progress(), progressThread);
                lines.fail(String.valueOf(failed.getMessage()));
            } finally {
                job.progress().end();
            }
        } catch (InterruptedException _) {
            throw Interrupts.failure("the build was cancelled");
        } finally {
            running.remove(id);
        }
    }

    /// Ends the progress stream, and waits until the remaining updates have been sent to the client.
    private static void finishProgress(BuildProgress progress, Thread progressThread) throws InterruptedException {
        progress.end();
        progressThread.join();
    }

    /// Sends build progress as `moby.buildkit.trace` JSON lines until the build ends or the client disconnects.
    private static void streamProgress(BuildProgress progress, JsonLinesResponse lines) {
        try {
            for (var updates = progress.next(); updates.isPresent(); updates = progress.next()) {
                String trace = Base64.getEncoder().encodeToString(updates.get().toByteArray());
                lines.sendAux("moby.buildkit.trace", node -> node.put("aux", trace));
            }
        } catch (IOException | InterruptedException gone) {
            progress.end();
        }
    }

    /// Converts the query parameters of `POST /build` to BuildKit's Dockerfile frontend options.
    private static Map<String, String> toFrontendAttributes(Query query) throws IOException {
        String remote = query.text("remote");
        if (remote.equals("upload-request")) {
            throw new HttpRefusal(501, "a context in a second request is not supported: send it as the body");
        }
        Map<String, String> attributes = new TreeMap<>();
        attributes.put("context", remote.equals("client-session") ? "" : remote);
        attributes.put("filename", query.text("dockerfile").equals(".") ? "" : query.text("dockerfile"));
        attributes.put("target", query.text("target"));
        attributes.put("platform", query.text("platform"));
        attributes.put("add-hosts", String.join(",", query.all("extrahosts")));
        attributes.put("shm-size", query.text("shmsize").equals("0") ? "" : query.text("shmsize"));
        attributes.put("cgroup-parent", query.text("cgroupparent"));
        attributes.put("force-network-mode", query.text("networkmode"));
        attributes.put("ulimit", formatUlimits(parseJsonParameter(query, "ulimits")));
        if (query.isSet("nocache")) {
            attributes.put("no-cache", "");
        }
        if (query.isSet("pull")) {
            attributes.put("image-resolve-mode", "pull");
        }
        parseJsonParameter(query, "buildargs")
                .properties()
                .forEach(argument -> putWithPrefix(attributes, "build-arg:", argument));
        parseJsonParameter(query, "labels").properties().forEach(label -> putWithPrefix(attributes, "label:", label));
        return attributes;
    }

    /// Adds a build argument or label to the frontend options, under a prefixed name. Skips a null value.
    private static void putWithPrefix(
            Map<String, String> attributes, String prefix, Map.Entry<String, JsonNode> property) {
        if (!property.getValue().isNull()) {
            attributes.put(prefix + property.getKey(), property.getValue().asString(""));
        }
    }

    private static JsonNode parseJsonParameter(Query query, String name) throws HttpRefusal {
        try {
            return JsonMapper.shared().readTree(query.text(name).isEmpty() ? "{}" : query.text(name));
        } catch (JacksonException malformed) {
            throw new HttpRefusal(400, "%s is no JSON: %s".formatted(name, malformed.getOriginalMessage()));
        }
    }

    /// Formats the Engine API's ulimits as comma-separated `name=soft:hard`.
    private static String formatUlimits(JsonNode limits) {
        List<String> texts = new ArrayList<>();
        for (JsonNode limit : limits) {
            texts.add("%s=%d:%d"
                    .formatted(
                            limit.path("Name").asString(""),
                            limit.path("Soft").asLong(),
                            limit.path("Hard").asLong()));
        }
        return String.join(",", texts);
    }

    /// Converts the query's `outputs` and tags to BuildKit exporters. By default, the image is stored locally.
    private static List<Exporter> exporters(Query query) throws HttpRefusal {
        List<Exporter> exporters = new ArrayList<>();
        String tags = String.join(",", query.all("t"));
        for (JsonNode output : parseJsonParameter(query, "outputs")) {
            Exporter.Builder exporter =
                    Exporter.newBuilder().setType(output.path("Type").asString(""));
            output.path("Attrs")
                    .properties()
                    .forEach(attribute -> exporter.putAttrs(
                            attribute.getKey(), attribute.getValue().asString("")));
            if (exporter.getType().equals("cacheonly")) {
                return List.of();
            }
            if (List.of("moby", "image").contains(exporter.getType()) && !tags.isEmpty()) {
                exporter.putAttrs("name", tags);
            }
            exporters.add(exporter.build());
        }
        if (exporters.isEmpty()) {
            exporters.add(
                    Exporter.newBuilder().setType("moby").putAttrs("name", tags).build());
        }
        return exporters;
    }

    /// Streams an HTTP response with one JSON object per line. The headers are sent with the first line.
    private static final class JsonLinesResponse implements AutoCloseable {
        private final Exchange exchange;
        /// The response body; empty until the first line is sent.
        private Optional<OutputStream> out = Optional.empty();

        JsonLinesResponse(Exchange exchange) {
            this.exchange = exchange;
        }

        /// A callback that supplies the payload of an auxiliary JSON message.
        interface MessageFiller {
            /// Sets the structured payload (`aux`) of a JSON message in the build's progress stream.
            void fill(ObjectNode node);
        }

        /// Sends a JSON line with structured data in the `aux` field.
        ///
        /// @param id the type of the data, such as `moby.image.id`
        void sendAux(String id, MessageFiller filling) throws IOException {
            ObjectNode node = JsonMapper.shared().createObjectNode().put("id", id);
            filling.fill(node);
            send(node);
        }

        /// Sends a build error to the client as a JSON line.
        void fail(String message) throws IOException {
            ObjectNode node = JsonMapper.shared().createObjectNode();
            node.putObject("errorDetail").put("message", Printable.lines(message));
            send(node.put("error", Printable.lines(message)));
        }

        private synchronized void send(ObjectNode node) throws IOException {
            OutputStream open = out.isPresent() ? out.get() : exchange.stream(200, Exchange.JSON);
            out = Optional.of(open);
            open.write((node + "\r\n").getBytes(StandardCharsets.UTF_8));
            open.flush();
        }

        @Override
        public synchronized void close() throws IOException {
            if (out.isPresent()) {
                out.get().close();
            }
        }
    }
}
